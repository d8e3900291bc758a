package hardware

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"time"

	"lightcone/internal/input/document"
	"lightcone/models/dist"
	"lightcone/models/network"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Of returns the function for sim.Config.Processor, in a world whose first nodes are the servers. It returns nil for a
// nil Processor.
func (p *Processor) Of(servers int) func(sim.NodeID) sim.Processor {
	if p == nil {
		return nil
	}
	return func(id sim.NodeID) sim.Processor {
		named := func(x ProcessorException) bool { return x.names(id) }
		if int(id) >= servers && !slices.ContainsFunc(p.Exceptions, named) {
			return nil
		}
		return p.model(id)
	}
}

// NewCertifier returns a certifier that does not blame the network for the queues of a world's processors.
func NewCertifier(claim network.Claim, cfg *sim.Config) *network.Certifier {
	c := network.NewCertifier(claim)
	for id := range sim.NodeID(cfg.Nodes) {
		if cfg.Processor != nil && cfg.Processor(id) != nil {
			c.HasProcessor(id)
		}
	}
	return c
}

func (x *ProcessorException) names(id sim.NodeID) bool {
	return slices.Contains(x.Nodes, document.NodeRef(id))
}

// model is the processor of one node.
type model struct {
	usual       messageCosts
	byType      map[string]messageCosts // only the costs that exceptions set
	byOperation map[string]messageCosts // likewise
	timer       *document.Law
	queue       int
}

// messageCosts holds the costs of a message. A nil cost is not set.
type messageCosts struct{ receive, send, perByte *document.Law }

// over returns c, with the costs that it does not set taken from base.
func (c messageCosts) over(base messageCosts) messageCosts {
	return messageCosts{
		receive: cmp.Or(c.receive, base.receive),
		send:    cmp.Or(c.send, base.send),
		perByte: cmp.Or(c.perByte, base.perByte),
	}
}

// model applies the exceptions for one node.
func (p *Processor) model(id sim.NodeID) *model {
	m := &model{
		usual:       messageCosts{p.Receive, p.Send, p.Byte},
		byType:      map[string]messageCosts{},
		byOperation: map[string]messageCosts{},
		timer:       p.Timer,
		queue:       p.Queue,
	}
	for _, x := range p.Exceptions {
		if x.Nodes != nil && !x.names(id) {
			continue
		}
		costs := messageCosts{x.Receive, x.Send, x.Byte}
		if x.Operation != "" {
			m.byOperation[x.Operation] = costs.over(m.byOperation[x.Operation])
			continue
		}
		if x.Message != "" {
			m.byType[x.Message] = costs.over(m.byType[x.Message])
			continue
		}
		m.usual = costs.over(m.usual)
		m.timer = cmp.Or(x.Timer, m.timer)
		m.queue = cmp.Or(x.Queue, m.queue)
	}
	return m
}

func (m *model) Capacity() int { return m.queue }

func (m *model) Cost(job sim.Job, r *sim.Rand) time.Duration {
	if job.Kind == sim.Timeout {
		return dist.Rounded(sample(m.timer, r))
	}
	if kv.OpensSession(job.Value) { // the user's costs are those of the operations
		return 0
	}
	var costs messageCosts
	if len(m.byType) > 0 {
		costs = m.byType[typeName(job.Value)]
	}
	if len(m.byOperation) > 0 {
		costs = m.byOperation[operationOf(job.Value)].over(costs)
	}
	if job.Peer != job.Node { // a message to the node itself stands for a local call, such as a completed write
		costs = costs.over(m.usual)
	}
	each := costs.receive
	if job.Kind == sim.Send {
		each = costs.send
	}
	forMessage := sample(each, r)
	forBytes := float64(sample(costs.perByte, r) * float64(job.Size))
	return dist.Rounded(forMessage + forBytes)
}

// sample returns a cost in nanoseconds. It is not rounded, since a byte can cost less than one.
func sample(cost *document.Law, r *sim.Rand) float64 {
	if cost == nil {
		return 0
	}
	return max(cost.Dist.Sample(r), 0)
}

// typeName returns the name of a message's Go type, without its package, a pointer or type arguments.
func typeName(m sim.Message) string {
	t := reflect.TypeOf(m)
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	name, _, _ := strings.Cut(t.Name(), "[")
	return name
}

// operationOf returns "read" or "write" for a client's request, and "" for any other message.
func operationOf(m sim.Message) string {
	request, ok := m.(kv.Request)
	switch {
	case !ok:
		return ""
	case request.Op.Kind == kv.Get:
		return "read"
	}
	return "write"
}
