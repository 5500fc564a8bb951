# The project's own rules as tests. Included by tools/CMakeLists.txt.
foreach(part rules format scripts)
    add_test(NAME tidy_${part} COMMAND ${CMAKE_SOURCE_DIR}/tools/tidy --part ${part})
endforeach()
add_test(NAME tidy_self_test COMMAND ${CMAKE_SOURCE_DIR}/tools/tidy --self-test)
set_tests_properties(tidy_rules tidy_format tidy_scripts tidy_self_test PROPERTIES TIMEOUT 300)
# docs/scenario-reference.md says what the comments of the .proto files say.
add_test(NAME reference COMMAND ${CMAKE_SOURCE_DIR}/tools/reference)
set_tests_properties(reference PROPERTIES TIMEOUT 60)
# The links of all Markdown files lead somewhere, also when installed; docs/README.md lists every page.
add_test(NAME manual_links COMMAND ${CMAKE_SOURCE_DIR}/tools/readme --links)
add_test(NAME manual_links_self_test COMMAND ${CMAKE_SOURCE_DIR}/tools/manual/links_test.py)
add_test(NAME manual_links_installed COMMAND ${CMAKE_SOURCE_DIR}/tools/manual/installed_test.py)
set_tests_properties(manual_links manual_links_self_test manual_links_installed PROPERTIES TIMEOUT 60)
# The linters, and the scripts of CI.
foreach(group Choice Cpp Python Go Rust TypeScript)
    add_test(NAME lint.${group} COMMAND python3 ${PROJECT_SOURCE_DIR}/tools/lint_rules/test/lint_test.py ${group})
    set_tests_properties(lint.${group} PROPERTIES TIMEOUT 300)
endforeach()
foreach(group Steps FailedSteps Inputs NothingIsSilent Manual Fuzzers ChoiceOfTests)
    add_test(NAME ci.${group} COMMAND python3 ${PROJECT_SOURCE_DIR}/.ci/test/checks_test.py ${group})
    set_tests_properties(ci.${group} PROPERTIES TIMEOUT 300)
endforeach()
