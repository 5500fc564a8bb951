// Builds the page with pugixml, which escapes all texts.
#include "reports/throughput/throughput_page.h"

#include <fmt/format.h>

#include <pugixml.hpp>
#include <sstream>

#include "core/base/text.h"
#include "reports/throughput/throughput_grid.h"

namespace wavetank {
namespace {

constexpr const char* kStyle =
    "body{font:15px/1.45 system-ui,sans-serif;max-width:1000px;margin:24px auto;padding:0 16px;"
    "color:#1b1d22;background:#fff}svg{width:100%;height:auto}table{border-collapse:collapse}"
    "th,td{padding:3px 10px;text-align:right;border-bottom:1px solid #e2e3e3;white-space:nowrap}"
    "th{font-weight:600}.warning{color:#b80f3c;font-weight:600}.wide{overflow-x:auto}"
    "dt{font-weight:600}dd{margin:0 0 6px}";

pugi::xml_node add(pugi::xml_node parent, const char* element, const std::string& text = {}) {
    pugi::xml_node node = parent.append_child(element);
    if (!text.empty()) node.text().set(printable(text).c_str());
    return node;
}

void add_table(pugi::xml_node body, const ThroughputGrid& grid) {
    add(body, "h2", grid.title);
    add(body, "p", grid.caption);
    pugi::xml_node wide = add(body, "div");
    wide.append_attribute("class") = "wide";
    pugi::xml_node table = add(wide, "table");
    pugi::xml_node head = add(add(table, "thead"), "tr");
    for (const std::string& word : grid.header) add(head, "th", word);
    pugi::xml_node lines = add(table, "tbody");
    for (const std::vector<std::string>& line : grid.lines) {
        pugi::xml_node row = add(lines, "tr");
        for (const std::string& word : line) add(row, "td", word);
    }
}

}  // namespace

Result<std::string> throughput_page(const ThroughputSession& session, const std::string& figure) {
    return grids_as_page(session, grids_of(session), figure);
}

Result<std::string> grids_as_page(const ThroughputSession& session,
                                  const std::vector<ThroughputGrid>& grids,
                                  const std::string& figure) {
    ResultsPage results{.title = "Throughput and latency",
                        .warnings = warnings_of(session),
                        .grids = grids,
                        .conditions = conditions_of(session)};
    results.conditions.insert(results.conditions.begin(), {"measured", session.started});
    return results_page(results, figure);
}

Result<std::string> results_page(const ResultsPage& results, const std::string& figure) {
    pugi::xml_document svg;
    if (!svg.load_string(figure.c_str())) return Error{"the figure is not an SVG document"};
    pugi::xml_document page;
    page.append_child(pugi::node_doctype).set_value("html");
    pugi::xml_node html = page.append_child("html");
    html.append_attribute("lang") = "en";
    pugi::xml_node head = add(html, "head");
    add(head, "meta").append_attribute("charset") = "utf-8";
    add(head, "title", results.title);
    add(head, "style", kStyle);
    pugi::xml_node body = add(html, "body");
    add(body, "h1", results.title);
    for (const std::string& warning : results.warnings) {
        add(body, "p", "Warning: " + warning + ".").append_attribute("class") = "warning";
    }
    body.append_copy(svg.document_element());
    for (const ThroughputGrid& grid : results.grids) add_table(body, grid);
    add(body, "h2", "Conditions");
    pugi::xml_node conditions = add(body, "dl");
    for (const auto& [name, text] : results.conditions) {
        add(conditions, "dt", name);
        add(conditions, "dd", text);
    }
    std::ostringstream out;
    page.save(out, "",
              pugi::format_raw | pugi::format_no_declaration | pugi::format_no_empty_element_tags);
    return out.str();
}

}  // namespace wavetank
