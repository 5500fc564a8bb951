// Attributes for the code that runs at every event. It has many small functions, whose calls cost a
// third of its instructions, and without a profile the compiler cannot tell which ones to inline.
//
// A function with WAVETANK_FLATTEN inlines all that it calls, as far as the compiler sees the
// definitions, and except for functions with one of the other two attributes. So give one of them
// to each large function that it calls. `tools/budget` shows the effect.
#pragma once

// Instrumented code would take too long to compile. With a profile the compiler chooses by itself,
// and at link time this would inline whole layers.
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__) || defined(__clang__) || \
    defined(WAVETANK_PROFILED)
#define WAVETANK_FLATTEN
#else
#define WAVETANK_FLATTEN [[gnu::flatten]]
#endif
// For work that is frequent only in some runs, such as reads.
#define WAVETANK_OUTLINE [[gnu::noinline]]
// For work that few events have, such as elections. It is placed away from the usual path.
#define WAVETANK_RARE [[gnu::cold, gnu::noinline]]
