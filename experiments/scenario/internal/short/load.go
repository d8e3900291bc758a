package short

import (
	"fmt"
	"slices"
	"strconv"

	"lightcone/internal/input/document"
	"lightcone/internal/text/slip"
)

// A loadKey is a key of the short clients that stands for keys of their workload.
type loadKey struct {
	short string
	long  string // the key of the workload that says the same
	// replaces lists the keys of a written workload that give way to an override of the short key.
	replaces []string
	// expand returns the keys of the workload as YAML, or "" after reporting an invalid value.
	expand func(x *expander, v *document.Value, count int) string
}

var loadKeys = []loadKey{
	{"rate", "rate", []string{"rate", "loop", "think"}, (*expander).totalRate},
	{"reads", "mix", []string{"mix"}, (*expander).shareOfReads},
}

// isReplacedBy reports whether a workload has a key that says what the short key says.
func (l loadKey) isReplacedBy(workload *document.Value) bool {
	return slices.ContainsFunc(l.replaces, func(key string) bool { return workload.Key(key) != nil })
}

// expandLoad replaces rate and reads in a mapping of clients by the keys of the workload that they stand for.
func (x *expander) expandLoad(clients *document.Value, count int) {
	for _, l := range loadKeys {
		v := clients.Get(l.short)
		if v == nil {
			continue
		}
		remove(clients, l.short)
		if clients.Key("trace") != nil && l.short == "rate" {
			x.Problems = append(x.Problems, v.Problem("$.clients.rate", "both rate and trace", "only one of them; load-factor scales a load curve"))
			continue
		}
		keys := l.expand(x, v.Clone(), count)
		if keys == "" {
			continue
		}
		add(clients, "workload", generated("{}", v))
		workload := clients.Get("workload")
		isWritten := clients != x.root.Get("clients")
		if isWritten && workload.Key(l.long) != nil {
			x.twoLoads(v, l)
		}
		for _, k := range generated(keys, v).Keys {
			if k.Name == l.long {
				remove(workload, k.Name)
			}
			add(workload, k.Name, k.Value)
		}
	}
}

// refuseTwoLoads reports overrides that give the rate, or the share of reads, in both ways.
func (x *expander) refuseTwoLoads() {
	for _, l := range loadKeys {
		v := x.root.Get("clients").Get(l.short)
		whole := x.wholeWorkload()
		if v != nil && (x.overridesClients("workload."+l.long) || whole != nil && whole.Key(l.long) != nil) {
			x.twoLoads(v, l)
		}
	}
}

func (x *expander) twoLoads(v *document.Value, l loadKey) {
	got := fmt.Sprintf("both clients.%s and clients.workload.%s", l.short, l.long)
	x.Problems = append(x.Problems, v.Problem("$.clients."+l.short, got, "only one of them"))
}

// totalRate divides a rate among the clients.
func (x *expander) totalRate(v *document.Value, count int) string {
	var total document.Frequency
	if total.Set(v) != nil {
		const want = "the operations of all clients together per s, min, h or d, such as 100/s"
		x.slipped(v, "$.clients.rate", want, slip.Unit(v.Raw, "/s"))
		return ""
	}
	each := float64(total) / float64(max(count, 1)) // validation reports an invalid count
	x.Derived = append(x.Derived, fmt.Sprintf("clients.rate %s is %v/s for each client", v.Raw, document.Rounded(each, 3)))
	return fmt.Sprintf("{loop: open, rate: %s/s}", strconv.FormatFloat(each, 'f', -1, 64))
}

// shareOfReads turns a share into the weights of gets and puts.
func (x *expander) shareOfReads(v *document.Value, _ int) string {
	var share document.Probability
	if share.Set(v) != nil {
		x.bad(v, "$.clients.reads", "the share of operations that are reads, from 0% to 100%")
		return ""
	}
	weight := func(share float64) string { return strconv.FormatFloat(document.Rounded(100*share, 12), 'f', -1, 64) }
	return fmt.Sprintf("{mix: {get: %s, put: %s}}", weight(float64(share)), weight(1-float64(share)))
}

// workloadKey returns a key of the clients' workload, or nil.
func workloadKey(clients *document.Value, name string) *document.Key {
	workload := clients.Get("workload")
	if workload == nil {
		return nil
	}
	return workload.Key(name)
}
