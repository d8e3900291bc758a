package gotest

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"
)

// This file recognizes the tests that run to their end, although the simulation lacks something that they need.

// checkCollector takes back the failure of a test that may wait for the garbage collector to free an object.
func (e *execution) checkCollector(o *outcome) {
	if e.Collector == "" || !e.mayBeDueToLack(o) {
		return
	}
	first, _, _ := strings.Cut(o.message, "\n")
	o.status = unsimulated
	o.message = fmt.Sprintf("%s cannot be simulated, and it fails after calling runtime.GC: %s", e.Collector, first)
}

// checkLeftOut takes back the failure of a test that may need the work of a subtest that cannot be simulated.
func (e *execution) checkLeftOut(o *outcome) {
	i := slices.IndexFunc(e.leftOut, func(name string) bool { return topOf(name) == topOf(o.test) })
	if i < 0 || !e.mayBeDueToLack(o) {
		return
	}
	first, _, _ := strings.Cut(o.message, "\n")
	o.status = unsimulated
	o.message = fmt.Sprintf("%s cannot be simulated, and it fails without that subtest: %s", e.leftOut[i], first)
}

// mayBeDueToLack reports whether an outcome is a failure that something could cause which every seed lacks. A data
// race never is, and it would be lost with an earlier failure of its test.
func (e *execution) mayBeDueToLack(o *outcome) bool {
	hasRace := slices.ContainsFunc(o.failures(), func(f *outcome) bool { return f.symptom == raceSymptom })
	return o.status == failed && !o.inherited && !hasRace && !slices.Contains(e.canPass, o.test)
}

// tryOtherSeeds finds out which of the excused tests can pass. Those do not need what the simulation lacks, so their failures
// count. It does not use the results of the survey, since a replay of one seed must come to the same verdict.
func (s *session) tryOtherSeeds(ctx context.Context, p *pkg, e *execution) error {
	for _, o := range e.outcomes() {
		if o.excused == nil {
			continue
		}
		passing, err := s.passingTests(ctx, p, topOf(o.test), e.job.Skip)
		if err != nil {
			return err
		}
		if slices.Contains(passing, o.test) {
			e.canPass = append(e.canPass, o.test)
		}
	}
	return nil
}

// controlSeeds is the number of seeds with which an excused test gets the chance to pass.
const controlSeeds = 10

// passingTests runs a top-level test without some subtests, and returns the tests that pass with any of the control seeds.
// The package keeps the answer.
func (s *session) passingTests(ctx context.Context, p *pkg, top string, skip []string) (names []string, err error) {
	key := fmt.Sprint(top, skip)
	if known, ok := p.controls.Load(key); ok {
		return known.([]string), nil
	}
	for n := range uint64(controlSeeds) {
		job := s.job(p, n+1, []string{top})
		job.Skip = skip
		e, err := s.executeBinary(ctx, p.binary, job)
		if err != nil {
			return nil, err
		}
		for _, o := range e.outcomes() { // the log alone would pass a test that leaks, or that TestMain fails afterward
			if o.status == passed {
				names = append(names, o.test)
			}
		}
		if e.Ending.DependsOnMachine() || e.Work > costlyWork { // the other seeds would take as long
			break
		}
	}
	p.controls.Store(key, names)
	return names, nil
}

// missingSystemFile matches the error for a file in a folder whose real contents a test does not see.
var missingSystemFile = regexp.MustCompile(`[ "](/(dev|etc|proc|run|sys|var)/[^\s:"]+)"?: (?:connect: )?no such file or directory`)

// checkSystemFiles takes back a failure whose message names a missing file that the real machine has.
func checkSystemFiles(o *outcome) {
	if o.status != failed || o.inherited {
		return
	}
	for _, m := range missingSystemFile.FindAllStringSubmatch(o.message, -1) {
		name := ownProcess.ReplaceAllString(m[1], "/proc/self$1")
		if _, err := os.Lstat(name); err == nil {
			o.status = unsimulated
			o.message = fmt.Sprintf("it needs the file %s, which the simulation does not have", name)
			return
		}
	}
}

// ownProcess matches the start of a path that names a process by its ID. The simulation has only one.
var ownProcess = regexp.MustCompile(`^/proc/\d+(/|$)`)

// futureCertificate matches the error of package x509 for a certificate that is not yet valid.
var futureCertificate = regexp.MustCompile(`not yet valid: current time (\S+)T\S+ is before (\d{4}-\d\d-\d\d)`)

// checkCertificates takes back a failure that is due to a certificate that was issued after the simulation's date.
func checkCertificates(o *outcome) {
	m := futureCertificate.FindStringSubmatch(o.message)
	if m == nil || o.status != failed || o.inherited {
		return
	}
	simulated := m[1]
	issued := m[2]
	if simulated < issued && issued <= time.Now().Format(time.DateOnly) {
		o.status = unsimulated
		o.message = fmt.Sprintf("it uses a certificate of %s, and the date in the simulation is %s", issued, simulated)
	}
}

// checkContacts takes back the result of a test that needs a host on the internet.
func (e *execution) checkContacts(o *outcome) {
	for _, c := range e.Outside {
		if (c.Test == "" || c.Test == o.test || slices.Contains(o.ancestors, c.Test)) && isPublic(c.Host) {
			o.status = unsimulated
			o.inherited = false
			o.message = "it contacts the outside host " + c.Host
			return
		}
	}
}

// Names and addresses that are reserved for tests and documentation are unreachable on real machines too (RFC 6761, 6890).
var (
	reservedDomains  = []string{"invalid", "test", "example", "localhost", "localdomain", "local", "arpa"}
	reservedNetworks = []string{
		"0.0.0.0/8", "192.0.2.0/24", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24", "240.0.0.0/4", "100::/64", "2001:db8::/32",
	}
)

// isPublic reports whether a name or an address could be that of a host on the internet.
func isPublic(host string) bool {
	ip, err := netip.ParseAddr(host)
	if err != nil {
		dot := strings.LastIndex(host, ".")
		return dot > 0 && !slices.Contains(reservedDomains, strings.ToLower(host[dot+1:]))
	}
	reserved := slices.ContainsFunc(reservedNetworks, func(network string) bool { return netip.MustParsePrefix(network).Contains(ip) })
	return ip.IsGlobalUnicast() && !ip.IsPrivate() && !reserved
}
