package scenario

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols"
	"lightcone/protocols/declare"
	"lightcone/protocols/raft"
)

// known is a catalog with all protocols.
var known = func() *Catalog {
	c, err := NewCatalog(protocols.Catalog(), nil)
	if err != nil {
		panic(err)
	}
	return c
}()

// question is a stub study that has only a name.
type question struct {
	Study
	name, about string
}

func (q question) Name() string  { return q.name }
func (q question) About() string { return q.about }

// Every problem with a catalog is reported, including which entry already has a duplicate name.
func TestCatalogRefuses(t *testing.T) {
	mine := declare.Protocol{Name: "raft", About: "My own", Params: func() any { return &struct{ N int }{} }, Build: raft.Protocol().Build}
	bare, value, nameless := mine, mine, mine
	bare.Build, bare.Name = nil, "bare"
	value.Params, value.Name = func() any { return raft.Params{} }, "value"
	nameless.Name = "My Raft"
	mine.Roles, mine.Leader = []string{"head", "tail"}, "chief"
	_, err := NewCatalog([]declare.Protocol{raft.Protocol(), mine, bare, value, nameless}, []Study{question{name: "raft", about: "Who leads?"}, question{name: "raft", about: "Who follows?"}})
	for _, want := range []string{
		`two protocols are called "raft", want a different name for each: "A leader-based replicated log with a key-value store on top (Ongaro and Ousterhout, 2014)" of lightcone/protocols/raft; "My own"`,
		`protocols[2] ("bare") lacks Params or Build, want both`,
		`Leader of protocols[1] ("raft") is "chief", which is not in its Roles ["head" "tail"]; add it to Roles, or name one of them`,
		`Params of protocols[3] ("value") returns a raft.Params, want a pointer to a struct`,
		`a protocol is called "My Raft" ("My own"), want a name such as my-protocol`,
		`two studies are called "raft", want a different name for each: "Who leads?" of lightcone/experiments/scenario; "Who follows?" of lightcone/experiments/scenario`,
	} {
		require.ErrorContains(t, err, want)
	}
}

// A parsed scenario, and anything derived from it, knows exactly the protocols of its catalog.
func TestWhatIsReadKnowsItsCatalog(t *testing.T) {
	one, err := NewCatalog([]declare.Protocol{raft.Protocol()}, nil)
	require.NoError(t, err)
	_, err = one.Read("a.yaml", []byte("protocol: kv\nnodes: 1\nclients: {count: 1}\n"))
	require.ErrorContains(t, err, `a.yaml:1:11: $.protocol: got "kv", want raft`)
	require.NotContains(t, string(one.Schema()), "params-of-kv")

	s, err := one.Read("a.yaml", []byte("protocol: raft\nnodes: 3\nduration: 1s\n"))
	require.NoError(t, err)
	s, err = s.With("nodes=5")
	require.NoError(t, err)
	require.Same(t, one, s.Catalog())
	p, err := s.Plan(1)
	require.NoError(t, err)
	o, err := p.Execute(Execution{})
	require.NoError(t, err)
	again, err := o.Repro().Plan()
	require.NoError(t, err)
	require.Same(t, one, again.Scenario.Catalog())

	other, err := NewCatalog(protocols.Catalog()[:1], nil)
	require.NoError(t, err)
	r, err := other.ReadRepro("repro.json", o.Repro().JSON())
	require.NoError(t, err)
	_, err = r.Plan()
	require.ErrorContains(t, err, `$.protocol: got "raft", want pingpong`)
}

func TestZeroCatalogKnowsTheKeysOfEveryScenario(t *testing.T) {
	var zero Catalog
	require.Contains(t, zero.KeysLike("loss", ""), "network.loss")
}
