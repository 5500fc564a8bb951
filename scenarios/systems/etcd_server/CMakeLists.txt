# Debian: golang-etcd-server-dev. It is built only on demand; ../stacks.sh tests it.
if(go_packages AND EXISTS ${go_packages}/go.etcd.io/etcd/etcdserver/server.go)
    go_system(etcd_server ${CMAKE_CURRENT_SOURCE_DIR})
    set_target_properties(etcd_server_system PROPERTIES EXCLUDE_FROM_ALL TRUE)
endif()
