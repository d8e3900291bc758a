package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"strings"
	"time"

	"lightcone/cmd/command"
	"lightcone/experiments"
	"lightcone/internal/deployment"
)

// stressSeeds is the number of simulated losses of the site.
const stressSeeds = 200

// stressArguments translates the settings of the real cluster, as models does, and fits nothing.
// The links get the round trips that were set, as a user would give them, so the proxies' lateness counts as an error.
func (m *siteMeasurement) stressArguments(folder string) []string {
	var sites, roundTrips []string
	for _, l := range m.Links {
		roundTrips = append(roundTrips, fmt.Sprintf("%s-%s=%v", l.From, l.To, l.RoundTrip))
	}
	for _, s := range m.Sites {
		sites = append(sites, fmt.Sprintf("%s=%d", s.Name, s.Servers))
		roundTrips = append(roundTrips, s.Name+"="+microseconds(m.WithinSite))
	}
	return []string{
		"stress", "etcdraft",
		"--sites", strings.Join(sites, ","),
		"--rtt", strings.Join(roundTrips, ","),
		"--leader", m.Lost + "," + m.Fallback,
		"--set", fmt.Sprint("params.election-min=", m.Election),
		"--set", fmt.Sprint("params.heartbeat=", m.Heartbeat),
		"--set", fmt.Sprint("params.tick=", m.Heartbeat),
		"--set", fmt.Sprint("params.pre-vote=", m.PreVote),
		"--set", "params.blocking-sync=true",
		"--set", "params.check-quorum=true",
		"--set", "params.reads=read-index",
		"--set", "disk.latency=" + microseconds(m.meanSync()),
		"--seeds", fmt.Sprint(stressSeeds),
		"--out", folder,
		"--json",
	}
}

func microseconds(d time.Duration) string { return fmt.Sprintf("%dus", d.Microseconds()) }

// A prediction is the answer of lightcone stress, in milliseconds.
type prediction struct {
	before          map[string]float64 // the median write, by the client's site
	after           map[string]float64
	outage          float64 // the mean
	outageDeviation float64 // the standard deviation of one outage
}

// predict runs lightcone stress, and reads the cases without a fault and with the given site lost.
func predict(args []string, lostSite string) (prediction, error) {
	var stdout, stderr bytes.Buffer
	if code := command.Run(experiments.Catalog(), args, &stdout, &stderr); code != 0 {
		return prediction{}, fmt.Errorf("lightcone stress exited with %d: %s", code, &stderr)
	}
	var results deployment.Results
	if err := json.Unmarshal(stdout.Bytes(), &results); err != nil {
		return prediction{}, fmt.Errorf("the output of lightcone stress: %w", err)
	}
	healthy, err := survivedCase(results, "no fault")
	if err != nil {
		return prediction{}, err
	}
	lost, err := survivedCase(results, lostSite+" lost")
	if err != nil {
		return prediction{}, err
	}
	// stress gives a 95 % confidence interval. With this many seeds, Student's quantile is close to the normal one.
	standardError := (lost.Outage.High - lost.Outage.Mean) / 1.96
	return prediction{
		before:          medianWrites(healthy),
		after:           medianWrites(lost),
		outage:          1000 * lost.Outage.Mean,
		outageDeviation: 1000 * standardError * math.Sqrt(stressSeeds),
	}, nil
}

// survivedCase returns an error unless every run survives the case, as the real cluster did.
func survivedCase(results deployment.Results, name string) (*deployment.Row, error) {
	for _, row := range results.Points[0].Cases {
		if row.Name != name {
			continue
		}
		if row.Survived != stressSeeds {
			return nil, fmt.Errorf("%s: %d of %d simulated runs survive, want all: %s", name, row.Survived, stressSeeds, row.Why)
		}
		return row, nil
	}
	return nil, fmt.Errorf("lightcone stress has no case %q", name)
}

// medianWrites leaves out a site without writes, which then disagrees with the measurement.
func medianWrites(row *deployment.Row) map[string]float64 {
	medians := map[string]float64{}
	for _, s := range row.Sites {
		if s.Put != nil {
			medians[s.Site] = s.Put.Median
		}
	}
	return medians
}
