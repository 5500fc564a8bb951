# Runs PROGRAM with PLAN in an empty FOLDER. Every system must have a result.
file(REMOVE_RECURSE ${FOLDER})
file(MAKE_DIRECTORY ${FOLDER})
execute_process(COMMAND ${PROGRAM} --plan ${PLAN} --dir ${FOLDER} --results ${FOLDER}/smoke.sqlite
    RESULT_VARIABLE result OUTPUT_VARIABLE output ERROR_VARIABLE progress)
message("${progress}${output}")
string(REGEX MATCHALL "messages/s, p99" measured "${progress}")
list(LENGTH measured count)
if(NOT result EQUAL 0 OR count LESS 5)
    message(FATAL_ERROR "exit code ${result}, ${count} measurements")
endif()
