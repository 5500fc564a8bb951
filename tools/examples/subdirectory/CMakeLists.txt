# The queue of tools/examples/jobs, with Wavetank as a part of the project and not installed.
cmake_minimum_required(VERSION 4.4)
project(jobs LANGUAGES CXX)
add_subdirectory(../../.. wavetank)

add_executable(jobs ../jobs/main.cc)
target_link_libraries(jobs Wavetank::application)
