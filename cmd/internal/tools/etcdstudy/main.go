// Command etcdstudy writes the table and the plot of the study of etcd's availability. make etcd-availability runs the
// study's two sweeps, and then:
//
//	go run ./cmd/internal/tools/etcdstudy STUDY-FOLDER MODEL-RESULTS ETCD-RESULTS
package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strings"
	"time"

	"lightcone/experiments"
	"lightcone/models/dist"
	"lightcone/models/reliability"
)

// study holds the results of both sweeps, and the failure rates that they share.
type study struct {
	mttf, mttr  time.Duration
	model, etcd []*setup
}

func main() {
	log.SetFlags(0)
	if len(os.Args) != 4 {
		log.Fatal("usage: etcdstudy STUDY-FOLDER MODEL-RESULTS ETCD-RESULTS")
	}
	if err := write(os.Args[1], os.Args[2], os.Args[3]); err != nil {
		log.Fatal("etcdstudy: ", err)
	}
}

func write(folder, modelResults, etcdResults string) error {
	var s study
	var modelErr, etcdErr error
	s.model, modelErr = readSetups(modelResults)
	s.etcd, etcdErr = readSetups(etcdResults)
	if err := errors.Join(modelErr, etcdErr, s.readRates(filepath.Join(folder, "etcd.yaml"))); err != nil {
		return err
	}
	svg, err := s.plot().SVG()
	if err != nil {
		return err
	}
	if err := replaceTables(filepath.Join(folder, "README.md"), s.tables()); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(folder, "availability.svg"), svg, 0o644)
}

// readRates takes the mean times to failure and to repair from a scenario.
func (s *study) readRates(path string) error {
	scenario, _, err := experiments.Catalog().Open(path)
	if err != nil {
		return err
	}
	if faults := scenario.Faults; len(faults) == 1 && faults[0].Up != nil && faults[0].Down != nil {
		up, upOK := faults[0].Up.Dist.(dist.Exponential)
		down, downOK := faults[0].Down.Dist.(dist.Exponential)
		if upOK && downOK {
			s.mttf = time.Duration(up.Mean)
			s.mttr = time.Duration(down.Mean)
			return nil
		}
	}
	return fmt.Errorf("%s: want one fault, with exponential up and down times", path)
}

// formula returns the share of the time in which a majority of the servers is up.
func (s *study) formula(servers int) float64 {
	return 1 - reliability.Leader{Nodes: servers, MTTF: s.mttf.Hours(), MTTR: s.mttr.Hours(), Failover: 1}.QuorumTerm()
}

// replaceTables replaces the generated part of a page.
func replaceTables(path, tables string) error {
	const begin, end = "<!-- from here on: written by make etcd-availability -->\n", "<!-- up to here -->\n"
	page, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	before, rest, hasBegin := strings.Cut(string(page), begin)
	_, after, hasEnd := strings.Cut(rest, end)
	if !hasBegin || !hasEnd {
		return fmt.Errorf("%s lacks the lines %q and %q", path, begin, end)
	}
	return os.WriteFile(path, []byte(before+begin+"\n"+tables+end+after), 0o644)
}
