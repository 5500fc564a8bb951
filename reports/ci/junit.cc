// Builds the document with pugixml, which escapes special characters. It does not remove control
// characters, which XML forbids. So every text is made printable first. The tree has no test cases:
// they are built and written one by one.
#include "reports/ci/junit.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <pugixml.hpp>
#include <sstream>

#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/checks.h"
#include "reports/evidence_text.h"
#include "reports/facts.h"
#include "reports/reproduction.h"
#include "reports/steps.h"
#include "reports/stored/failure_folder.h"

namespace wavetank {
namespace {

std::string one_line(std::string_view text) {
    std::string line(text.substr(0, text.find('\n')));
    for (char& c : line) {
        if (c == '\t') c = ' ';
    }
    return line;
}

void set(pugi::xml_node node, const char* name, const std::string& value) {
    node.append_attribute(name) = printable(value).c_str();
}

// Three decimals, because the Jenkins schema allows no more.
std::string decimal_seconds(Duration span) {
    return fmt::format("{:.3f}", static_cast<double>(span.nanos) / 1e9);
}

std::string findings_text(const Session& session, const RunEntry& entry) {
    std::string out;
    for (const Finding& finding : entry.record.findings) {
        out += fmt::format("{} ({}) at {} s, event {}:\n{}", finding.oracle,
                           is_known(finding) ? "known" : name_of(finding.verdict()),
                           to_string(finding.at), finding.event, indented(finding.message, "  "));
        if (finding.verdict() == Verdict::Fail) {
            out += fmt::format("  {}\n", words_of_rule(finding.oracle, finding.verdict()));
        }
        for (const std::string& line : facts_table(finding.facts)) {
            out += fmt::format("  {}\n", line);
        }
    }
    out += story_and_steps(entry.record);
    const std::string page = page_of_failure(session, entry.record);
    if (!page.empty()) out += fmt::format("what happened, for a browser: {}\n", page);
    if (!entry.file.empty()) out += fmt::format("scenario file: {}\n", entry.file);
    out += fmt::format("seed: {}\ndigest: {}\nreproduce: {}\n", entry.record.seed,
                       digest_text(entry.record.digest), reproduction_command(session, entry));
    return out;
}

void add_problem(pugi::xml_node testcase, const Session& session, const RunEntry& entry) {
    const RunRecord& record = entry.record;
    const bool failed = record.verdict() == Verdict::Fail;
    pugi::xml_node problem = testcase.append_child(failed ? "failure" : "error");
    const Finding* first = main_finding(record);
    const std::string message =
        first == nullptr ? "no finding" : first->oracle + ": " + one_line(first->message);
    set(problem, "message", message);
    set(problem, "type", failed && first != nullptr ? first->oracle : name_of(record.verdict()));
    problem.text().set(printable(findings_text(session, entry)).c_str());
}

void add_testcase(pugi::xml_node suite, const Session& session, const RunEntry& entry,
                  JunitFlavor flavor) {
    const RunRecord& record = entry.record;
    pugi::xml_node testcase = suite.append_child("testcase");
    set(testcase, "name", fmt::format("seed {}", record.seed));
    set(testcase, "classname", record.scenario);
    set(testcase, "time", decimal_seconds(entry.wall));
    if (flavor == JunitFlavor::Gitlab && !entry.file.empty()) set(testcase, "file", entry.file);
    if (record.verdict() != Verdict::Pass) {
        add_problem(testcase, session, entry);
    } else if (const Finding* known = first_known(record)) {
        set(testcase.append_child("skipped"), "message",
            fmt::format("known failure: {}: {}", known->oracle, one_line(known->message)));
    }
    if (flavor == JunitFlavor::Gitlab) {
        std::string out = fmt::format("verdict {}\ndigest {}\nevents {}\nreproduce: {}\n",
                                      name_of(record.verdict()), digest_text(record.digest),
                                      record.events, reproduction_command(session, entry));
        // GitLab makes a link of this.
        const std::string page = page_of_failure(session, record);
        if (!page.empty()) out += fmt::format("[[ATTACHMENT|{}]]\n", page);
        testcase.append_child("system-out").text().set(printable(out).c_str());
    }
}

void add_property(pugi::xml_node properties, const char* name, const std::string& value) {
    pugi::xml_node property = properties.append_child("property");
    set(property, "name", name);
    set(property, "value", value);
}

void add_properties(pugi::xml_node suite, const Session& session, const Suite& first) {
    pugi::xml_node properties = suite.append_child("properties");
    if (!first.file.empty()) add_property(properties, "file", first.file);
    add_property(properties, "build", to_string(session.build));
    if (run_count(session) < session.planned) {
        add_property(properties, "runs_not_made_in_session",
                     fmt::to_string(session.planned - run_count(session)));
    }
    if (session.interrupted) add_property(properties, "interrupted", "true");
}

// Adds the suite of the runs with the same scenario and file. An element "runs" holds their place.
pugi::xml_node add_suite(pugi::xml_node root, const Session& session, const Suite& runs,
                         const std::vector<std::string>& evidence = {}) {
    const std::size_t id = static_cast<std::size_t>(std::distance(root.begin(), root.end()));
    pugi::xml_node suite = root.append_child("testsuite");
    const VerdictCounts& counts = runs.counts;
    set(suite, "name", runs.scenario);
    set(suite, "package", "wavetank");
    set(suite, "id", fmt::to_string(id));
    set(suite, "timestamp", session.started);
    set(suite, "hostname", session.host.empty() ? "localhost" : session.host);
    set(suite, "tests", fmt::to_string(runs.runs));
    set(suite, "failures", fmt::to_string(counts.failed));
    set(suite, "errors", fmt::to_string(counts.unknown));
    set(suite, "skipped", fmt::to_string(runs.known));
    set(suite, "time", decimal_seconds(runs.wall));
    add_properties(suite, session, runs);
    suite.append_child("runs");
    pugi::xml_node notes = suite.append_child("system-out");
    if (!evidence.empty())
        notes.text().set(printable(fmt::format("{}\n", fmt::join(evidence, "\n"))).c_str());
    suite.append_child("system-err");
    return suite;
}

// A suite with one test that is no run.
void add_requirement(pugi::xml_node root, const Session& session, const Requirement& row,
                     JunitFlavor flavor) {
    const bool is_waived = row.state == Requirement::State::Waived;
    const bool is_broken = row.state == Requirement::State::Broken;
    Suite runs{.scenario = row.scenario, .file = row.file, .runs = 1, .known = is_waived ? 1U : 0U};
    add(runs.counts, verdict_of(row.state));
    pugi::xml_node testcase = add_suite(root, session, runs).child("runs");
    testcase.set_name("testcase");
    set(testcase, "name", row.name);
    set(testcase, "classname", row.scenario);
    set(testcase, "time", "0.000");
    if (flavor == JunitFlavor::Gitlab && !row.file.empty()) set(testcase, "file", row.file);
    if (is_waived) return set(testcase.append_child("skipped"), "message", row.message);
    if (row.state == Requirement::State::Met) return;
    pugi::xml_node problem = testcase.append_child(is_broken ? "failure" : "error");
    set(problem, "message", row.message);
    // The only broken row of no file says that a known failure is gone.
    const char* broken = row.kind == RequirementKind::OfLimit                      ? "limit"
                         : row.kind == RequirementKind::OfRuns && row.file.empty() ? "gone"
                                                                                   : "fail";
    set(problem, "type", is_broken ? broken : "unknown");
    if (!row.command.empty())
        problem.text().set(printable(row.explanation + "reproduce: " + row.command + "\n").c_str());
}

pugi::xml_node add_root(pugi::xml_document& document) {
    pugi::xml_node declaration = document.append_child(pugi::node_declaration);
    declaration.append_attribute("version") = "1.0";
    declaration.append_attribute("encoding") = "UTF-8";
    return document.append_child("testsuites");
}

void add_hunted(pugi::xml_node root, const Session& session, const Overview& hunt,
                const Overview::ScenarioRow& row, JunitFlavor flavor) {
    const bool is_judged = row.counts.passed > 0 || !row.failed.empty();
    const uint64_t skipped = row.failed.empty() && (row.known > 0 || !is_judged) ? 1 : 0;
    pugi::xml_node suite = add_suite(root, session,
                                     {.scenario = row.scenario,
                                      .file = row.file,
                                      .runs = std::max<uint64_t>(1, row.failed.size()),
                                      .counts = {.failed = row.failed.size()},
                                      .known = skipped});
    const auto add_test = [&](const std::string& name) {
        pugi::xml_node test = suite.insert_child_before("testcase", suite.child("runs"));
        set(test, "name", name);
        set(test, "classname", row.scenario);
        set(test, "time", "0.000");
        if (flavor == JunitFlavor::Gitlab && !row.file.empty()) set(test, "file", row.file);
        return test;
    };
    if (row.failed.empty()) {
        pugi::xml_node test = add_test("hunt");
        if (skipped > 0) {
            set(test.append_child("skipped"), "message",
                is_judged ? counted(row.known, "run", "runs") + " with a known failure"
                          : "no run was judged");
        }
    }
    for (const FailedSeeds& failed : row.failed) {
        pugi::xml_node problem = add_test("hunt: " + failed.cause).append_child("failure");
        set(problem, "message", failed.finding());
        set(problem, "type", failed.oracle);
        std::string text = failure_lines({failed});
        const auto cause = std::ranges::find(hunt.causes, failed.cause, &Overview::CauseRow::key);
        if (cause != hunt.causes.end() && !cause->command.empty()) {
            text += "reproduce: " + cause->command + "\n";
            for (const Overview::Link& page : cause->pages)
                text += "what happened, for a browser: " + page.path + "\n";
        }
        problem.text().set(printable(text).c_str());
    }
    suite.remove_child("runs");
}

}  // namespace

std::optional<JunitFlavor> parse_junit_flavor(std::string_view name) {
    if (name == "strict") return JunitFlavor::Strict;
    if (name == "gitlab") return JunitFlavor::Gitlab;
    return std::nullopt;
}

void write_junit(std::ostream& out, const Session& session, JunitFlavor flavor) {
    pugi::xml_document document;
    const pugi::xml_node root = add_root(document);
    const std::vector<Suite> suites = suites_of(session);
    const SessionEvidence evidence = evidence_of(session);
    auto unchecked = checks_never_made_by_scenario(session);
    for (const Suite& suite : suites) {
        std::vector<std::string> lines = evidence_lines(evidence_rows(evidence, suite));
        for (const std::string& line : unchecked[suite.scenario]) lines.push_back(line);
        add_suite(root, session, suite, lines);
    }
    for (const Requirement& row : judgement_of(session).requirements)
        add_requirement(root, session, row, flavor);
    std::ostringstream saved;
    document.save(saved, "  ", pugi::format_default, pugi::encoding_utf8);
    const std::string frame = saved.str();

    constexpr std::string_view kPlaceOfRuns = "    <runs />\n";
    std::string_view rest = frame;
    auto suite = suites.begin();
    uint64_t left = 0;  // in the suite before `suite`
    for_each_run(session, [&](const RunEntry& entry) {
        if (left == 0) {
            left = (suite++)->runs;
            const std::size_t place = rest.find(kPlaceOfRuns);
            out << rest.substr(0, place);
            rest.remove_prefix(place + kPlaceOfRuns.size());
        }
        --left;
        pugi::xml_document one;
        add_testcase(one, session, entry, flavor);
        one.first_child().print(out, "  ", pugi::format_default, pugi::encoding_utf8, 2);
    });
    out << rest;
}

void write_junit(std::ostream& out, const Session& session, const Overview& hunt,
                 JunitFlavor flavor) {
    pugi::xml_document document;
    const pugi::xml_node root = add_root(document);
    for (const Overview::ScenarioRow& row : hunt.scenarios)
        add_hunted(root, session, hunt, row, flavor);
    for (const Requirement& row : hunt.requirements) add_requirement(root, session, row, flavor);
    document.save(out, "  ", pugi::format_default, pugi::encoding_utf8);
}

std::string junit_xml(const Session& session, JunitFlavor flavor) {
    std::ostringstream out;
    write_junit(out, session, flavor);
    return out.str();
}

}  // namespace wavetank
