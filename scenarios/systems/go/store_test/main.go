// A store of one server, with only reads and writes. It says so unless the variable UNDECLARED is set.
package main

import (
	"os"
	"wavetank"
)

type server struct {
	host   *wavetank.Host
	values map[string][]byte
}

func init() {
	wavetank.NoCompareAndSet = os.Getenv("UNDECLARED") == ""
	wavetank.Start = func(host *wavetank.Host) wavetank.Server { return &server{host, map[string][]byte{}} }
}

func main() {}

func (s *server) Operate(request uint64, operation wavetank.Operation) {
	switch operation.Kind {
	case wavetank.Read:
		value, exists := s.values[string(operation.Key)]
		s.host.Answer(request, value, exists)
	case wavetank.Write:
		s.values[string(operation.Key)] = operation.Value
		s.host.Answer(request, nil, true)
	default:
		panic("an unknown operation")
	}
}

func (s *server) Receive(int, []byte)  {}
func (s *server) Look() wavetank.State { return wavetank.State{} }
