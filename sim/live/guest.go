package live

import "lightcone/sim"

// absent takes the place of another node, or of an earlier incarnation.
type absent struct{}

func (absent) Init(*sim.Env)                             {}
func (absent) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (absent) Timeout(*sim.Env, any)                     {}

// guest delays the Init of the user's process until the world's disk has the stored values, and holds back new ones.
type guest struct {
	sim.Process
	stored map[string]any
}

// Inner lets the world end the coroutine of a sim.Script.
func (g *guest) Inner() sim.Process { return g.Process }

type start struct{}

func (g *guest) Init(env *sim.Env) {
	for key, value := range g.stored {
		env.Persist(key, value)
	}
	g.stored = nil
	env.After(1, start{})
}

func (g *guest) Timeout(env *sim.Env, tag any) {
	if _, ok := tag.(start); ok {
		g.Process.Init(env)
		return
	}
	g.Process.Timeout(env, tag)
}

func (g *guest) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	words, isWords := m.(sim.Words)
	if receiver, ok := g.Process.(sim.WordReceiver); ok && isWords {
		receiver.ReceiveWords(env, from, words)
		return
	}
	g.Process.Receive(env, from, m)
}
