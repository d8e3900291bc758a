package kernel

import (
	"fmt"
	"strings"

	"lightcone/sim"
)

// This file has the failpoints at name lookups.

// lookupResult tells package net how a lookup ends. The patch's file net.go.txt has the same values.
type lookupResult uintptr

const (
	resolves lookupResult = iota
	notFound
	serverFails
	timesOut
)

var lookupFailures = [...]string{notFound: "no such host", serverFails: "temporary failure", timesOut: "timeout"}

// lookupOutage is a time during which a process cannot resolve one name.
type lookupOutage struct {
	result lookupResult
	until  sim.Local
}

// resolve serves the trap with which every lookup of a name starts.
func (p *process) resolve(g uintptr) {
	result := resolves
	if p.failpoints.armed.Effect == failsLookups {
		args := Patched.Args(g)
		if peer := p.peerNamed(string(loadBytes(args[1], args[2]))); peer != nil {
			result = p.visitLookup(g, peer)
		}
	}
	Patched.Answer(g, uintptr(result), 0)
}

// peerNamed returns the other node with a host name, or nil. A machine resolves its own name without a name server.
func (p *process) peerNamed(name string) *node {
	name = strings.TrimSuffix(name, ".")
	for _, n := range p.m.nodes {
		if n != p.node && strings.EqualFold(n.program.Name, name) {
			return n
		}
	}
	return nil
}

// visitLookup decides the result of a lookup. Each name counts as a site of its own. A hit starts an outage, so that an
// immediate retry fails too, as it does with a real name server.
func (p *process) visitLookup(g uintptr, peer *node) lookupResult {
	f := &p.failpoints
	if outage, ok := f.unresolved[peer]; ok && p.env.Now() < outage.until {
		return outage.result
	}
	s := p.asFailpoint(p.siteOfGoroutine(g))
	s.id ^= sim.Fingerprint(peer.program.Name)
	if hits, _ := p.visit(s.id, 1); !hits {
		return resolves
	}
	r := sim.NewRand(f.armed.Key, s.id, forFailpoints, uint64(failsLookups))
	result := []lookupResult{notFound, serverFails, timesOut}[r.IntN(3)]
	length := p.lengthAt(s, longestStall)
	if f.unresolved == nil {
		f.unresolved = map[*node]lookupOutage{}
	}
	f.unresolved[peer] = lookupOutage{result: result, until: p.env.Now() + sim.Local(length)}
	text := fmt.Sprintf("DNS failure (%s) for %s, lasting %v, in %s", lookupFailures[result], peer.program.Name, length, s.text)
	p.report(hit{Effect: failsLookups, Text: text, Stack: s.stack})
	return result
}
