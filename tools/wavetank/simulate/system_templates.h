// The files that `wavetank new system` writes, from scenarios/systems and core/system.
#pragma once

#include <span>

namespace wavetank {

struct TemplateFile {
    const char* name;  // its path in the project
    const char* text;
};
struct SystemTemplate {
    const char* language;                 // as in --language
    const char* rules;                    // of its Makefile; the first one builds libraft.so
    std::span<const TemplateFile> files;  // the first one is the Raft
    bool is_executable = false;           // then `rules` also test it
};
std::span<const SystemTemplate> system_templates();

}  // namespace wavetank
