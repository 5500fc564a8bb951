cmake_minimum_required(VERSION 4.4)
project(jobs LANGUAGES CXX)
find_package(Wavetank 0.1 REQUIRED)
link_libraries(Wavetank::application)

add_executable(jobs main.cc)
add_executable(timed_jobs timed_jobs.cc)

enable_testing()
add_executable(timed_jobs_test timed_jobs_test.cc)
add_test(NAME contract COMMAND timed_jobs_test)
add_test(NAME faults COMMAND timed_jobs test --seeds 1..200)
