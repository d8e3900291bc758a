package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/invopop/jsonschema"

	"lightcone/experiments/scenario/internal/placement"
	"lightcone/internal/input/document"
	"lightcone/internal/setup/layout"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Preference lists where the leader should be, best first. Each item is a site, a zone such as sea.a, or a node number.
type Preference []string

// JSONSchema returns a schema that accepts one item or a list.
func (Preference) JSONSchema() *jsonschema.Schema {
	name := &jsonschema.Schema{Type: "string"}
	node := &jsonschema.Schema{Type: "integer", Minimum: "0"}
	item := &jsonschema.Schema{AnyOf: []*jsonschema.Schema{name, node}}
	list := &jsonschema.Schema{Type: "array", Items: item, MinItems: new(uint64(1))}
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{name, node, list}}
}

// Fill reads one item or a list.
func (p *Preference) Fill(d *document.Decoder, v *document.Value, path string) {
	const want = "a site, a zone or a node number"
	add := func(item *document.Value, path, want string) {
		node, isWhole := item.Whole()
		switch {
		case item.Shape == document.Text:
			*p = append(*p, item.Raw)
		case isWhole && node >= 0:
			*p = append(*p, fmt.Sprint(node))
		default:
			d.Bad(item, path, "", want)
		}
	}
	*p = nil
	if v.Shape != document.Sequence || len(v.Items) == 0 {
		add(v, path, want+", or a list of them with the best first")
		return
	}
	for i, item := range v.Items {
		add(item, document.Element(path, i), want)
	}
}

// serversAt returns the servers that an item of a Preference names.
func serversAt(l layout.Layout, item string) []int {
	if node, err := strconv.Atoi(item); err == nil && node >= 0 && node < len(l.Servers) {
		return []int{node}
	}
	return l.ServersIn(item)
}

// ElectsInAnySite reports whether the seed decides the leader's site although the key leader could, for lightcone's own packages.
func (s *Scenario) ElectsInAnySite() bool {
	canPlace := slices.Contains(s.Declaration().Operations, placement.Operation)
	return canPlace && len(s.Leader) == 0 && len(s.Layout().Sites()) > 1
}

// placesLeader reports whether the scenario says where the leader should be.
func (s *Scenario) placesLeader() bool { return len(s.Leader) > 0 || len(s.Witnesses) > 0 }

// placement returns the policy for the keys leader and witnesses, or nil if the scenario has neither.
func (s *Scenario) placement(in declare.Instance) *placement.Policy {
	if !s.placesLeader() {
		return nil
	}
	unnamed := len(s.Leader)
	last := unnamed + 1
	ranks := slices.Repeat([]int{unnamed}, s.NodeCount())
	l := s.Layout()
	for rank, item := range s.Leader {
		for _, node := range serversAt(l, item) {
			ranks[node] = min(ranks[node], rank)
		}
	}
	for node := range ranks {
		// A learner keeps its rank, which applies if an operator makes it a voter.
		if slices.Contains(s.Witnesses, node) || helperName(in, node) != "" {
			ranks[node] = last
		}
	}
	return placement.New(ranks, s.Declaration().LeadingRole(), in)
}

// helperName returns the name of a node that is not a replica, and otherwise "".
func helperName(in declare.Instance, node int) string {
	for _, h := range in.Helpers {
		if h.Node == node {
			return h.Name
		}
	}
	return ""
}

// nonVoter says what a node is if it cannot lead, as in "a learner". It returns "" for a voter.
func nonVoter(in declare.Instance, node int) string {
	if name := helperName(in, node); name != "" {
		return "the " + name
	}
	if slices.Contains(in.Learners, sim.NodeID(node)) {
		return "a learner"
	}
	return ""
}

// roles checks the keys leader and witnesses.
func (c *checker) roles(entry declare.Protocol, in declare.Instance) {
	if !c.placesLeader() || !c.canPlaceLeader(entry) {
		return
	}
	if !concerns(c.given, "$.witnesses") {
		c.witnesses(in)
	}
	hasLayout := !slices.ContainsFunc([]string{"$.domains", "$.regions", "$.clients"}, c.isInvalid)
	if len(c.Leader) > 0 && hasLayout && !concerns(c.given, "$.leader") {
		c.leader(in)
	}
}

// canPlaceLeader reports whether the protocol has a leader that can hand over. If not, it refuses the keys.
func (c *checker) canPlaceLeader(entry declare.Protocol) bool {
	var lacks string
	switch {
	case c.system != nil:
		lacks = "has no leader that the simulator can move"
	case entry.LeadingRole() == "":
		lacks = "has no leader"
	case !slices.Contains(entry.Operations, placement.Operation):
		lacks = "cannot transfer leadership"
	default:
		return true
	}
	for _, key := range []string{"leader", "witnesses"} {
		if c.has(key) {
			c.bad("$."+key, fmt.Sprintf("%s with %s, which %s", key, entry.Name, lacks),
				"this key only with a protocol that has a leading role and the operation transfer, such as raft")
		}
	}
	return false
}

func (c *checker) witnesses(in declare.Instance) {
	for i, node := range c.Witnesses {
		path := document.Element("$.witnesses", i)
		switch {
		case node >= c.nodes:
			c.bad(path, fmt.Sprint("node ", node), fmt.Sprint("a server from 0 to ", c.nodes-1))
		case slices.Contains(c.Witnesses[:i], node):
			c.bad(path, fmt.Sprintf("node %d again", node), "each witness once")
		case nonVoter(in, node) != "":
			c.bad(path, fmt.Sprintf("node %d, which is %s", node, nonVoter(in, node)), "a server that can be elected")
		}
	}
	for node := range c.nodes {
		if c.neverChosen(in, node) == "" {
			return
		}
	}
	c.bad("$.witnesses", "a list of all servers that can lead", "at least one left to which a witness can hand over")
}

// neverChosen says what a node is if the leader is never moved to it, and otherwise returns "".
func (c *checker) neverChosen(in declare.Instance, node int) string {
	if slices.Contains(c.Witnesses, node) {
		return cmp.Or(nonVoter(in, node), "a witness")
	}
	return nonVoter(in, node)
}

func (c *checker) leader(in declare.Instance) {
	l := c.Layout()
	var named []int
	isValid := true
	for i, item := range c.Leader {
		servers := serversAt(l, item)
		named = append(named, servers...)
		if len(servers) > 0 {
			continue
		}
		isValid = false
		path := "$.leader"
		if c.document.Get("leader").Shape == document.Sequence {
			path = document.Element(path, i)
		}
		c.unknownPlace(l, item, path)
	}
	if !isValid || slices.ContainsFunc(named, func(node int) bool { return c.neverChosen(in, node) == "" }) {
		return
	}
	slices.Sort(named)
	var reasons []string
	for _, node := range slices.Compact(named) {
		reasons = append(reasons, fmt.Sprintf("n%d is %s", node, c.neverChosen(in, node)))
	}
	got := fmt.Sprintf("%s, but %s", strings.Join(c.Leader, ", "), prose.And(reasons))
	c.bad("$.leader", document.Shorten(got, 200), "at least one server that can stay leader")
}

// unknownPlace reports an item of the key leader that names no server.
func (c *checker) unknownPlace(l layout.Layout, item, path string) {
	byNumber := fmt.Sprint("a server from 0 to ", c.nodes-1)
	places := slices.Concat(l.Sites(), l.Zones())
	_, err := strconv.Atoi(item)
	switch {
	case err == nil:
		c.bad(path, "node "+item, byNumber)
	case len(places) == 0:
		c.bad(path, "", byNumber+", since the scenario has no sites or zones")
	case slices.Contains(l.ClientSites(), item):
		c.bad(path, item+", which has no servers", document.OneOf(item, places))
	default:
		c.misspelled(path, item, "a node number, or a site or zone: ", places)
	}
}

// nonLeadersText names the learners and the witnesses, for the setup lines.
func (s setup) nonLeadersText() string {
	parts := []string{s.learnersText(), s.witnessesText()}
	return strings.Join(slices.DeleteFunc(parts, func(text string) bool { return text == "" }), ", ")
}

func (s setup) learnersText() string {
	switch learners := s.instance.Learners; len(learners) {
	case 0:
		return ""
	case 1:
		return declare.NodeList(learners) + " as a learner"
	default:
		return declare.NodeList(learners) + " as learners"
	}
}

// witnessesText names the witnesses. It mentions their logs, since the witnesses of many real systems store no data.
func (s setup) witnessesText() string {
	var ids []sim.NodeID
	for _, node := range s.Witnesses {
		ids = append(ids, sim.NodeID(node))
	}
	switch len(ids) {
	case 0:
		return ""
	case 1:
		return declare.NodeList(ids) + " as a witness that keeps the log"
	}
	return declare.NodeList(ids) + " as witnesses that keep the log"
}

// leaderText says where the leader should be, as in "leader in east, then on n4".
func (s setup) leaderText() string {
	if len(s.Leader) == 0 {
		return ""
	}
	var places []string
	for _, item := range s.Leader {
		if _, err := strconv.Atoi(item); err == nil {
			places = append(places, "on n"+item)
		} else {
			places = append(places, "in "+item)
		}
	}
	return s.Declaration().LeadingRole() + " " + strings.Join(places, ", then ")
}
