package scaffold

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/studies/classics"
	papers "lightcone/protocols/classics"
)

// fromClassic replaces the template's protocol with a copy of a classic, and returns a bug to plant in it. The copy keeps the
// classic's name, so it shadows the original in the module's command.
func fromClassic(files map[string]string, module, name string) (bug string, err error) {
	named, err := classics.Named(name)
	if err != nil {
		return "", err
	}
	c := named[0]
	renamed := strings.NewReplacer("package lock", "package "+c.Folder, "TestLock", "TestProtocol", `/lock"`, "/"+c.Folder+`"`, "lock.Protocol", c.Folder+".Protocol")
	test := renamed.Replace(files["lock/lock_test.go"])
	if c.Name != "chord" { // it assumes that no live member times out, which most runs of a swarm break
		test += swarmTest
	}
	for file := range files {
		if path.Dir(file) == "lock" {
			delete(files, file)
		}
	}
	files["main.go"], files[c.Folder+"/"+c.Folder+"_test.go"] = renamed.Replace(files["main.go"]), test
	for _, f := range c.Files() {
		files[path.Base(f.Path)] = string(f.Scenario())
	}
	files[scenario.Declared] += stormLimit
	sources, err := fs.Glob(papers.Sources(), c.Folder+"/*.go")
	for _, file := range sources {
		if strings.HasSuffix(file, "_test.go") { // our own tests need modules that the copy does not require
			continue
		}
		text, bad := fs.ReadFile(papers.Sources(), file)
		files[file], err = string(text), errors.Join(err, bad)
	}
	files["README.md"] = fmt.Sprintf(classicPage, path.Base(module), c.Name, c.Folder, scenario.Declared, c.Bugs[0].Name)
	return c.Bugs[0].Name, err
}

// swarmTest gives a copy more faults than its scenario has.
const swarmTest = `
// TestSwarm varies the scenario's network and faults, within the declared assumptions.
func TestSwarm(t *testing.T) { hunttest.Swarm(t, "..", 200, Protocol()) }
`

// stormLimit keeps the tests of a copy short when a change makes messages multiply.
const stormLimit = "limits: {events: 200000} # stops a message storm; raise it for a larger cluster\n"

const classicPage = "# %[1]s\n\nThis is a copy of %[2]s for you to change. `%[3]s/doc.go` lists its assumptions and guarantees, `%[3]s/%[3]s.go` is the process, " +
	"`%[3]s/declare.go` has its parameters and properties, and `%[4]s` sets the network and the faults.\n\n```sh" + `
go test ./...               # the hunts pass, and every planted bug is caught
go run . run picture.yaml   # one run, with its space-time diagram
go run . sweep counts.yaml  # message counts and delays, compared with the paper's
go run . hunt --swarm       # after a change, search for a failing seed
go run . hunt --set params.bug=%[5]s
` + "```\n"
