package simtest

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/epaxos"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// putsOnce is a client that sends one put to each server at its start. A script chooses when each arrives.
type putsOnce struct{ idle }

func (putsOnce) Init(env *sim.Env) {
	for server := range sim.NodeID(env.Servers()) {
		put := kv.Op{Kind: kv.Put, Key: "k", Value: string(rune('x' + server))}
		env.Send(server, kv.Request{ID: uint64(server) + 1, Op: put})
	}
}

// epaxosSetup parses "nodes N [bug=NAME]". The last node is the client.
func epaxosSetup(nodes int, args []string) (sim.Config, error) {
	params := epaxos.Store.Params
	for _, a := range args {
		params.Bug = strings.TrimPrefix(a, "bug=")
	}
	servers := nodes - 1
	newProcess := func(id sim.NodeID) sim.Process {
		if int(id) == servers {
			return putsOnce{}
		}
		return epaxos.Store.New(params, id)
	}
	return sim.Config{Servers: servers, New: newProcess, Properties: epaxos.Properties()}, nil
}

func TestScriptsOfEPaxos(t *testing.T) { Scripts(t, "testdata/epaxos", epaxosSetup) }

// Other tests compare these transcripts with real runs, but -update would accept any outcome.
func TestCounterexamplesFailOnlyWithTheirBug(t *testing.T) {
	for _, c := range []struct{ script, bug, property string }{
		{"testdata/epaxos/sutra", "single-ballot", "commits agree"},
		{"../../protocols/raft/testdata/figure8", "commit-old-term", "leader completeness"},
	} {
		t.Run(c.bug, func(t *testing.T) {
			commands, transcript := readScript(t, c.script+".txt")
			require.LessOrEqual(t, len(commands), 30)
			require.Contains(t, transcript, `"`+c.property+`": violation`)

			same, transcript := readScript(t, c.script+"-correct.txt")
			commands[0] = strings.Replace(commands[0], " bug="+c.bug, "", 1)
			require.Equal(t, commands, same)
			require.Contains(t, transcript, "\npass\n")
			require.NotContains(t, transcript, "error: ")
		})
	}
}

func readScript(t *testing.T, file string) (commands []string, transcript string) {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	blocks, err := parseBlocks(string(text))
	require.NoError(t, err)
	for _, b := range blocks {
		for _, line := range b.commands {
			if line != "" && !strings.HasPrefix(line, "#") {
				commands = append(commands, line)
			}
		}
		transcript += b.want
	}
	return commands, transcript
}
