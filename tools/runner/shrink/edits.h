// Edits that make a scenario file simpler: one leaves out a field or an element of a list, and one
// replaces a number, a duration or a percentage by a simpler one. They are found by Protobuf's
// reflection, so a new field of the language needs nothing here. An edit may give a file that is
// not valid; the parser finds that out.
#pragma once

#include <google/protobuf/message.h>

#include <string>
#include <vector>

namespace wavetank {

inline constexpr int kWhole = -1;  // instead of an index: the whole field

struct Edit {
    // Where: the number of a field and the index in it, or kWhole, again and again from the file
    // down to the place.
    std::vector<int> path;
    std::string value;  // the new value; empty: the field or element is left out
    friend auto operator<=>(const Edit&, const Edit&) = default;
};

// What can be left out at this depth. 1: fields of the file, and elements of its lists.
std::vector<Edit> omissions(const google::protobuf::Message& file, int depth);
// Simpler values. There may be several for a place, the simplest first.
std::vector<std::vector<Edit>> simpler_values(const google::protobuf::Message& file);
// The text of the whole file.
std::string text_of_file(const google::protobuf::Message& file);
// The names of the fields on the way to the place of the edit, such as "network" and "loss".
std::vector<std::string> fields_on_path(const google::protobuf::Message& file, const Edit& edit);
// What an omission leaves out, in one line, as it is written in the file.
std::string text_of(const google::protobuf::Message& file, const Edit& omission);
// Makes all these edits at once. Their paths refer to the file before the first edit.
void make_edits(std::vector<Edit> edits, google::protobuf::Message* file);

// The number of servers; 3 if the file does not say it.
uint32_t servers_in(const google::protobuf::Message& file);
// Takes a server out of the whole file, and renumbers those after it.
void take_out_server(uint32_t server, google::protobuf::Message* file);

}  // namespace wavetank
