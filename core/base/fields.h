// Lists members of a struct, so that code can treat them alike: configuration files are read and
// printed with these lists (core/config/fields.h), under the names of the members.
//
//   struct DiskQuality {
//       Latency write;
//       uint64_t bytes_per_second = 0;
//   };
//   WAVETANK_FIELDS(DiskQuality, write, bytes_per_second);
//
// This makes list_fields(f, quality), which calls f("write", &DiskQuality::write), and so on.
#pragma once

#include <boost/preprocessor/seq/for_each.hpp>
#include <boost/preprocessor/stringize.hpp>
#include <boost/preprocessor/variadic/to_seq.hpp>

#define WAVETANK_FIELDS(Struct, ...)                   \
    template <class Fields>                            \
    void list_fields(const Fields& f, const Struct&) { \
        WAVETANK_EACH_FIELD(Struct, __VA_ARGS__)       \
    }                                                  \
    static_assert(true)

// For a list_fields with more than that: calls `f` for these members.
#define WAVETANK_EACH_FIELD(Struct, ...) \
    BOOST_PP_SEQ_FOR_EACH(WAVETANK_FIELD, Struct, BOOST_PP_VARIADIC_TO_SEQ(__VA_ARGS__))
#define WAVETANK_FIELD(r, Struct, member) f(BOOST_PP_STRINGIZE(member), &Struct::member);
