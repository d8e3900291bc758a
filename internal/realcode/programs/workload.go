package programs

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/host"
	"lightcone/internal/host/workload"
	"lightcone/internal/input/document"
	"lightcone/internal/text/prose"
)

// This file checks the key workload, and configures the built-in client.

// The defaults of a workload.
const (
	defaultClients = 3
	defaultKeys    = 10
	defaultThink   = 100 * time.Millisecond
)

// workloadKeys lists the keys that a program with a workload may have.
var workloadKeys = []string{"workload", "nodes", "client", "request-timeout", "depends-on"}

// headerName matches the name of an HTTP header (RFC 9110, section 5.1).
var headerName = host.LazyRegexp("^[\\w!#$%&'*+.^`|~-]+$")

// prepareWorkloads does what must precede the numbering of the nodes.
func (c *composer) prepareWorkloads() {
	seen := false
	for _, p := range c.programs {
		if p.Workload == nil {
			if !c.has(p.path, "package") {
				c.bad(p.path, "no key package", "the key package, such as ./cmd/db, or workload for the built-in client")
			}
			continue
		}
		if seen {
			c.bad(p.path+".workload", "a second workload", "only one, since a run has one history; raise its nodes instead")
		}
		seen = true
		p.Client = true
		if !c.has(p.path, "nodes") {
			p.Nodes.count = defaultClients
		}
		for _, k := range c.root.Follow(p.path).Keys {
			if !slices.Contains(workloadKeys, k.Name) {
				c.bad(document.Member(p.path, k.Name), k.Name+" together with workload", "only "+prose.And(workloadKeys))
			}
		}
	}
	if i := slices.Index(c.s.Checks, checkConvergence); i >= 0 && !seen {
		c.bad(document.Element("$.checks", i), checkConvergence+" without a workload", "a program with the key workload, whose final reads this check compares")
	}
}

// setWorkload configures the nodes of a program with a workload.
func (c *composer) setWorkload(p *entry) {
	w := p.Workload
	path := p.path + ".workload"
	c.setWorkloadEnd()
	cfg := &workload.Config{
		Redis:      w.Redis != 0 || w.RedisTLS != 0,
		TLS:        w.HTTPS != 0 || w.RedisTLS != 0,
		LeaderOnly: w.LeaderOnly,
		Setup:      w.Setup,
		Put:        w.Put,
		Get:        w.Get,
		Headers:    map[string]string{},
		Value:      workload.Extraction(w.Value),
		Missing:    w.Missing,
		Error:      w.Error,
		Rejected:   w.Rejected,
		Clients:    len(p.nodes),
		Keys:       cmp.Or(w.Keys, defaultKeys),
		Think:      defaultThink,
		Timeout:    time.Duration(cmp.Or(p.Timeout, defaultTimeout)),
		Until:      c.workloadEnd,
		Duration:   time.Duration(c.s.Duration),
		Converge:   slices.Contains(c.s.Checks, checkConvergence),
	}
	if w.Think != nil {
		cfg.Think = time.Duration(*w.Think)
	}
	if cfg.Redis {
		cfg.Put = cmp.Or(cfg.Put, "SET {key} {value}")
		cfg.Get = cmp.Or(cfg.Get, "GET {key}")
	}
	for name, value := range w.Headers {
		cfg.Headers[name] = string(value)
	}
	for _, server := range c.serversOf(w, path) {
		cfg.Servers = append(cfg.Servers, fmt.Sprint(server.name, ":", cmp.Or(w.HTTP, w.HTTPS, w.Redis, w.RedisTLS)))
	}
	c.checkWorkload(cfg, path)
	p.builtIn = cfg
	for _, n := range p.nodes {
		n.ready.Reported = "read its test value back through every server"
	}
}

// setWorkloadEnd decides when the faults end, so that the final reads have a healthy cluster.
func (c *composer) setWorkloadEnd() {
	s := c.s
	if s.Duration == 0 { // refuseKeys reports that
		return
	}
	if s.Budget == nil {
		s.Budget = &scenario.FaultBudget{}
	}
	if s.Budget.Healed == nil {
		s.Budget.Healed = new(s.Duration / 2)
	}
	c.workloadEnd = time.Duration(*s.Budget.Healed)
	if *s.Budget.Healed == s.Duration {
		c.bad("$.budget.healed", "", "a time before the scenario's duration, which leaves time for the workload's final reads")
	}
	for i := range s.Faults {
		if f := &s.Faults[i]; f.At != nil && lastStart(f) >= c.workloadEnd {
			c.bad(document.Element("$.faults", i)+".at", "",
				fmt.Sprintf("a time before %v, when the workload's final reads begin; or raise duration or budget.healed", c.workloadEnd))
		}
	}
}

// serversOf returns the nodes that get the requests of a workload.
func (c *composer) serversOf(w *requests, path string) []*node {
	var names []string
	for _, p := range c.programs {
		if p.isServer() {
			names = append(names, p.name)
		}
	}
	switch {
	case len(names) == 0:
		c.bad(path, "a workload without a server", "a program that serves its requests")
	case w.Servers == "" && len(names) == 1:
		return c.program(names[0]).nodes
	case w.Servers == "":
		c.bad(path+".servers", "nothing", "the program that gets the requests: "+strings.Join(names, " or "))
	case !slices.Contains(names, w.Servers):
		c.bad(path+".servers", "", document.OneOf(w.Servers, names))
	default:
		return c.program(w.Servers).nodes
	}
	return nil
}

func (c *composer) checkWorkload(cfg *workload.Config, path string) {
	protocols := []string{"http", "https", "redis", "rediss"}
	given := slices.DeleteFunc(slices.Clone(protocols), func(key string) bool { return !c.has(path, key) })
	if len(given) != 1 {
		c.bad(path, "not exactly one of "+prose.And(protocols), "the protocol with its port, such as http: 8080")
	}
	for _, name := range slices.Sorted(maps.Keys(cfg.Headers)) {
		if !headerName().MatchString(name) || strings.ContainsAny(cfg.Headers[name], "\r\n\x00") {
			c.badKey(path+".headers", name, "the invalid header "+strconv.Quote(document.Shorten(name, 60)), "a name without spaces or colons, and a value on one line")
		}
	}
	if cfg.Redis && len(cfg.Headers) > 0 {
		c.bad(path+".headers", "headers with redis", "setup for commands such as AUTH")
	}
	if cfg.Think == 0 {
		c.bad(path+".think", "", "more than 0s")
	}
	request := func(text, at string, placeholders ...string) {
		got := strconv.Quote(document.Shorten(text, 60))
		if !cfg.Redis && !workload.HTTPRequest.MatchString(text) {
			c.bad(at, got, "a method, a path and any body, such as PUT /keys/{key} {value} or GET /keys/{key}")
		}
		if _, err := workload.RedisWords(text); cfg.Redis && err != nil {
			c.bad(at, got+" ("+err.Error()+")", `a command as redis-cli takes it, such as AUTH "my password"`)
		}
		for _, name := range placeholders {
			if !strings.Contains(text, "{"+name+"}") && !strings.Contains(text, "{"+name+"64}") {
				c.bad(at, got, fmt.Sprintf("a request with {%s} or {%[1]s64}", name))
			}
		}
	}
	request(cfg.Put, path+".put", "key", "value")
	request(cfg.Get, path+".get", "key")
	for i, text := range cfg.Setup {
		request(text, document.Element(path+".setup", i))
	}
	c.compile(cfg.Missing, path+".missing")
	c.compile(cfg.Error, path+".error")
	c.compile(cfg.Rejected, path+".rejected")
	if pattern := c.compile(cfg.Value.Pattern, path+".value.pattern"); pattern != nil && pattern.NumSubexp() == 0 {
		c.bad(path+".value.pattern", "", `a regular expression with a group around the value, such as value=(\d+)`)
	}
}
