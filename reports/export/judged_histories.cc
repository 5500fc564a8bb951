// Every text is made printable first, because JSON and XML allow only valid UTF-8.
#include "reports/export/judged_histories.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <pugixml.hpp>
#include <sstream>

#include "core/base/text.h"

namespace wavetank {
namespace {

constexpr int kHistoriesVersion = 1;

const char* result_name(const std::optional<Verdict>& verdict) {
    return verdict ? name_of(*verdict) : "refused";
}

std::ptrdiff_t count_with(const std::vector<JudgedHistory>& histories,
                          const std::optional<Verdict>& verdict) {
    return std::count_if(histories.begin(), histories.end(),
                         [&](const JudgedHistory& each) { return each.verdict == verdict; });
}

void add_history(pugi::xml_node suite, const JudgedHistory& history) {
    pugi::xml_node testcase = suite.append_child("testcase");
    testcase.append_attribute("name") = printable(history.file).c_str();
    testcase.append_attribute("classname") = "check-history";
    testcase.append_attribute("time") = "0";
    if (history.verdict == Verdict::Pass) return;
    const bool failed = history.verdict == Verdict::Fail;
    pugi::xml_node problem = testcase.append_child(failed ? "failure" : "error");
    problem.append_attribute("message") = printable(history.message).c_str();
    problem.append_attribute("type") = failed ? "linearizability" : result_name(history.verdict);
    problem.text().set(printable(history.details).c_str());
}

}  // namespace

const char* worst_result(const std::vector<JudgedHistory>& histories) {
    using VerdictOrNone = std::optional<Verdict>;
    for (const VerdictOrNone& bad :
         {VerdictOrNone(), VerdictOrNone(Verdict::Fail), VerdictOrNone(Verdict::Unknown)}) {
        if (count_with(histories, bad) > 0) return result_name(bad);
    }
    return name_of(Verdict::Pass);
}

std::string histories_json(const std::vector<JudgedHistory>& histories) {
    nlohmann::json out{{"version", kHistoriesVersion}, {"verdict", worst_result(histories)}};
    for (const JudgedHistory& history : histories) {
        nlohmann::json entry{{"file", printable(history.file)},
                             {"verdict", result_name(history.verdict)},
                             {"message", printable(history.message)},
                             {"details", printable(history.details)},
                             {"operations", history.operations}};
        if (history.line > 0) entry["line"] = history.line;
        out["histories"].push_back(std::move(entry));
    }
    return out.dump(1) + "\n";
}

std::string histories_junit(const std::vector<JudgedHistory>& histories,
                            const std::string& started) {
    pugi::xml_document document;
    pugi::xml_node suite = document.append_child("testsuites").append_child("testsuite");
    suite.append_attribute("name") = "check-history";
    suite.append_attribute("package") = "wavetank";
    suite.append_attribute("id") = 0;
    suite.append_attribute("timestamp") = started.c_str();
    suite.append_attribute("hostname") = "localhost";
    suite.append_attribute("tests") = histories.size();
    suite.append_attribute("failures") = count_with(histories, Verdict::Fail);
    suite.append_attribute("errors") =
        count_with(histories, Verdict::Unknown) + count_with(histories, std::nullopt);
    suite.append_attribute("skipped") = 0;
    suite.append_attribute("time") = "0";
    suite.append_child("properties");
    for (const JudgedHistory& history : histories) add_history(suite, history);
    suite.append_child("system-out");
    suite.append_child("system-err");
    std::ostringstream out;
    document.save(out, "  ", pugi::format_default, pugi::encoding_utf8);
    return out.str();
}

}  // namespace wavetank
