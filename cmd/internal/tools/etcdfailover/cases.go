package main

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// settings are the flags of a real cluster, and the one-way delay between its servers.
type settings struct {
	servers   int
	heartbeat time.Duration
	election  time.Duration
	preVote   bool
	delay     time.Duration
}

func (s settings) String() string {
	text := fmt.Sprintf("%d servers, timeout %v", s.servers, s.election)
	if !s.preVote {
		text += ", no pre-vote"
	}
	if s.delay > 0 {
		text += fmt.Sprintf(", delay %v", s.delay)
	}
	return text
}

// A failover lasts from the crash of a leader until another server wins an election.
type failover struct {
	took  time.Duration
	terms int           // more than 1 if an election failed
	sync  time.Duration // the mean time of a sync of the log; only measured for real etcd
}

// A sample is the failovers of real etcd, or of a model.
type sample struct {
	source    string
	failovers []failover
}

// A comparison holds the samples of one case.
type comparison struct {
	settings  settings
	measured  sample
	simulated []sample // etcdraft first
}

// header is the first line of the file that TestEtcdFailoverTimes writes.
const header = "servers,heartbeat,election,pre-vote,delay,failover,terms,sync"

// readCases groups the measured failovers by their settings. Long timeouts and small clusters come first.
func readCases(path string) ([]*comparison, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	rows, err := csv.NewReader(file).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if len(rows) < 2 || strings.Join(rows[0], ",") != header {
		return nil, fmt.Errorf("%s has no failovers, want the line %s and a row for each: run make etcd-failover", path, header)
	}
	var cases []*comparison
	for i, row := range rows[1:] {
		s, f, err := parseRow(row)
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", path, i+2, err)
		}
		k := slices.IndexFunc(cases, func(c *comparison) bool { return c.settings == s })
		if k < 0 {
			k = len(cases)
			cases = append(cases, &comparison{settings: s, measured: sample{source: "real etcd"}})
		}
		cases[k].measured.failovers = append(cases[k].measured.failovers, f)
	}
	// The cases are measured side by side, so the order of the rows varies.
	slices.SortFunc(cases, func(a, b *comparison) int {
		return cmp.Or(cmp.Compare(b.settings.election, a.settings.election), cmp.Compare(a.settings.servers, b.settings.servers))
	})
	return cases, nil
}

func parseRow(row []string) (s settings, f failover, err error) {
	var errs [8]error
	s.servers, errs[0] = strconv.Atoi(row[0])
	s.heartbeat, errs[1] = time.ParseDuration(row[1])
	s.election, errs[2] = time.ParseDuration(row[2])
	s.preVote, errs[3] = strconv.ParseBool(row[3])
	s.delay, errs[4] = time.ParseDuration(row[4])
	f.took, errs[5] = time.ParseDuration(row[5])
	f.terms, errs[6] = strconv.Atoi(row[6])
	f.sync, errs[7] = time.ParseDuration(row[7])
	return s, f, errors.Join(errs[:]...)
}
