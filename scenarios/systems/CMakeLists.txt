# Raft implementations that are not ours, each as a shared library for `wavetank run --system`.
# One build of Go at a time: two would both compile the packages that they have in common.
set_property(GLOBAL APPEND PROPERTY JOB_POOLS go=1)
add_subdirectory(kits)
add_subdirectory(student)
add_subdirectory(threads)
add_subdirectory(libraft)
add_subdirectory(go)
add_subdirectory(etcd)
add_subdirectory(hashicorp)
add_subdirectory(mit_labs)
add_subdirectory(maelstrom)
add_subdirectory(pysyncobj)
