// What the C library keeps for a process between its calls. All servers share one C library, so
// each server with threads has its own copy of this.
#pragma once

#include <ctime>
#include <list>
#include <string>
#include <vector>

namespace wavetank {

struct CLibraryState {
    CLibraryState();

    // Exchanges these with the C library's globals: before the server's code runs, and after.
    void swap_globals();
    int next_option = 0;  // optind; zero lets getopt begin anew
    char* option_argument = nullptr;
    char** environment = nullptr;

    std::vector<char*> variables;  // `environment` points here
    std::list<std::string> texts;  // of setenv
    char* rest_of_tokens = nullptr;
    std::tm time = {};
    char address[16] = {};
};

}  // namespace wavetank
