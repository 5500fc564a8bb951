// An application: the simple way to write a replicated state machine. It says what each command
// does, and what the state consists of:
//
//   struct Stack : wavetank::Application {
//       std::vector<std::string> items;
//       std::string apply(const wavetank::Command& command) override;
//       void state(wavetank::Archive& archive) override { archive(items); }
//   };
//
// `apply` must depend only on the state and the command: not on a clock, random numbers, addresses
// or the order in an unordered container. Otherwise the servers diverge, and the simulator reports
// it.
#pragma once

#include <concepts>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/application/archive.h"
#include "core/application/machine.h"
#include "core/application/refuse.h"
#include "core/base/hash.h"

namespace wavetank {

class Application {
 public:
    virtual ~Application() = default;
    // As in Machine. Both may return refuse("the reason").
    virtual std::string apply(const Command& command) = 0;
    virtual std::string query(std::string_view) const { return "this application has no queries"; }
    virtual void pass(Instant) {}
    virtual Instant due() const { return Instant::never(); }
    virtual bool queries_see_time() const { return true; }  // counts only if `pass` is overridden
    virtual std::string complaint() const { return {}; }
    virtual MakeMachine model() const { return nullptr; }        // for example make_machine<Model>
    virtual std::string application_name() const { return {}; }  // empty: that of the class
    virtual std::vector<ApplicationFigure> application_figures() const { return {}; }
    virtual bool allows_other_threads() const { return false; }

    // Passes all members that belong to the state to `archive`. This one function serves snapshots,
    // their loading, and the comparison of servers (archive.h).
    virtual void state(Archive& archive) = 0;

    // What simulated clients send, for example {"4 push {unique}", "2 pop", "1 ?size"}. Each text
    // begins with its weight. "?" marks a query, and "!" a client that waits until the answer to
    // the query changes. Placeholders: docs/own-service.md.
    virtual std::vector<std::string> examples() const = 0;
};

// Gives an Application what a Machine needs. A snapshot copies the whole state at once, which takes
// about 0.6 ms for each MB.
class ApplicationMachine final : public Machine {
 public:
    using Make = std::unique_ptr<Application> (*)();
    explicit ApplicationMachine(Make make);

    std::string apply(const Command& command) override;
    std::string query(std::string_view question) const override {
        return application_->query(question);
    }
    void pass(Instant time) override;
    Instant due() const override { return application_->due(); }
    bool queries_see_time() const override {
        return Machine::queries_see_time() && application_->queries_see_time();
    }
    void freeze() override { frozen_ = save(); }
    bool save_some(std::string& out, std::size_t bytes_max) override;
    void thaw() override;
    [[nodiscard]] bool load(std::string_view saved) override;
    uint64_t digest() const override { return mix(replies_, state_digest_); }
    std::string complaint() const override { return application_->complaint(); }
    std::vector<std::string> examples() const override { return application_->examples(); }
    MakeMachine model() const override { return application_->model(); }
    bool allows_other_threads() const override { return application_->allows_other_threads(); }
    std::string application_name() const override;
    std::vector<ApplicationFigure> application_figures() const override {
        return application_->application_figures();
    }

 private:
    std::string save() const;
    bool read(std::string_view saved);
    void changed();
    void digest_state();

    Make make_;
    std::unique_ptr<Application> application_;
    // The digest has two parts. The digest of all commands and replies costs little. The digest of
    // the state is computed after each command only while the state is small, and then less and
    // less often.
    uint64_t replies_ = 0;
    uint64_t state_digest_ = 0;
    uint64_t state_bytes_ = 0;  // at that time
    uint64_t changes_since_ = 0;
    std::string frozen_;
    std::size_t written_ = 0;  // bytes of frozen_ that were given to save_some
};

// "Jobs" for the signature of make_machine<shop::Jobs<int>>, as g++ or clang++ writes it.
std::string class_name_in(std::string_view signature);

// True if T has the `pass` of Base. It is false for a private or overloaded one.
template <class T, class Base>
concept InheritsPass = std::same_as<decltype(&T::pass), void (Base::*)(Instant)>;

// The factory for an Application or a Machine.
template <class T>
std::unique_ptr<Machine> make_machine() {
    std::unique_ptr<Machine> machine;
    if constexpr (std::derived_from<T, Application>) {
        machine = std::make_unique<ApplicationMachine>(
            []() -> std::unique_ptr<Application> { return std::make_unique<T>(); });
    } else {
        machine = std::make_unique<T>();
    }
    machine->set_class_name(class_name_in(__PRETTY_FUNCTION__));
    machine->set_overrides_pass(!InheritsPass<T, Application> && !InheritsPass<T, Machine>);
    return machine;
}

}  // namespace wavetank
