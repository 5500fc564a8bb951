libraft.so: raft.cpp wavetank_system.h $(wildcard wavetank/*.h* wavetank/kit/*.h)
	$(CXX) -std=c++20 -Wall -Wextra -O2 -g -shared -fPIC -I. -o $@ $<
