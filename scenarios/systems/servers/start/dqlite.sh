#!/bin/sh
# usage: dqlite.sh ID IP DIR      Server 1 founds the cluster, and the others join it.
[ "$1" = 1 ] || join=--join=10.0.0.1:9001
exec dqlite-demo --api "$2:8001" --db "$2:9001" --dir "$3" ${join:+"$join"}
