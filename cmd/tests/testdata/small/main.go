// Small reads a scenario of a Raft from standard input, runs it, and says what came of it.
package main

import (
	"fmt"
	"io"
	"os"

	"lightcone/experiments/scenario"
	"lightcone/protocols/declare"
	"lightcone/protocols/raft"
)

func main() {
	data, _ := io.ReadAll(os.Stdin)
	catalog, err := scenario.NewCatalog([]declare.Protocol{raft.Protocol()}, nil)
	if err != nil {
		panic(err)
	}
	s, err := catalog.Read("scenario.yaml", data)
	if err != nil {
		fmt.Println(err)
		return
	}
	if p, err := s.Plan(1); err != nil {
		fmt.Println(err)
	} else if o, err := p.Execute(scenario.Execution{}); err != nil {
		fmt.Println(err)
	} else {
		fmt.Println(o.Verdict())
		for _, m := range o.Measures {
			fmt.Println(m.Name, m.Value, m.Unit)
		}
	}
}
