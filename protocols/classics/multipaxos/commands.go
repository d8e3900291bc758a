package multipaxos

import (
	"strconv"
	"unicode/utf8"

	"lightcone/sim"
)

// commandSet numbers the commands of all sources, from 0. The properties look at every command after every step, so they
// compute a command's number from its name, which is much faster than a search.
type commandSet struct {
	sources int
	each    int // commands of one source
}

// index returns the number of a command, or -1 if no source submits it. It is the inverse of Params.commands.
func (s commandSet) index(command string) int {
	letter, size := utf8.DecodeRuneInString(command)
	source := int(letter - 'A')
	if source < 0 || source >= s.sources {
		return -1
	}
	number, err := strconv.Atoi(command[size:])
	if err != nil || number < 1 || number > s.each {
		return -1
	}
	return source*s.each + number - 1
}

func (s commandSet) sourceOf(index int) sim.NodeID { return sim.NodeID(index / s.each) }

// executedBy reports for each command whether a process has executed it.
func (s commandSet) executedBy(p *Process) []bool {
	executed := make([]bool, s.sources*s.each)
	for _, command := range p.Log[:p.known()] {
		if i := s.index(command); i >= 0 {
			executed[i] = true
		}
	}
	return executed
}
