package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"gonum.org/v1/gonum/stat"

	"lightcone/internal/stats"
)

// A siteMeasurement is the file that TestEtcdSiteLoss writes. That test describes the fields.
type siteMeasurement struct {
	Sites      []site
	Links      []link
	Lost       string
	Fallback   string
	Heartbeat  time.Duration
	Election   time.Duration
	PreVote    bool
	WithinSite time.Duration
	Losses     []siteLoss
}

type site struct {
	Name    string
	Servers int
}

type link struct {
	From      string
	To        string
	RoundTrip time.Duration
	Measured  time.Duration
}

// A siteLoss is one kill of all servers in the leader's site.
type siteLoss struct {
	Before map[string][]time.Duration
	After  map[string][]time.Duration
	Outage time.Duration
	Terms  int
	Sync   time.Duration
	Load   float64
}

// minKills keeps the standard error of the mean outage, and so the tolerance, from growing without a limit.
const minKills = 30

func readSiteMeasurement(path string) (*siteMeasurement, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var m siteMeasurement
	if err := json.Unmarshal(data, &m); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if err := m.validate(); err != nil {
		return nil, fmt.Errorf("%s: %w: run make etcd-failover/sites", path, err)
	}
	return &m, nil
}

func (m *siteMeasurement) validate() error {
	var errs []error
	if len(m.Losses) < minKills {
		errs = append(errs, fmt.Errorf("there are %d kills, want at least %d", len(m.Losses), minKills))
	}
	for _, s := range m.Sites {
		before, after := m.writes(s.Name)
		if len(before) == 0 || len(after) == 0 {
			errs = append(errs, fmt.Errorf("%s has %d writes before the kills and %d after, want some of each",
				s.Name, len(before), len(after)))
		}
	}
	return errors.Join(errs...)
}

// writes returns the latencies of a site's writes over all kills, in milliseconds.
func (m *siteMeasurement) writes(site string) (before, after []float64) {
	for _, loss := range m.Losses {
		for _, latency := range loss.Before[site] {
			before = append(before, milliseconds(latency))
		}
		for _, latency := range loss.After[site] {
			after = append(after, milliseconds(latency))
		}
	}
	return before, after
}

// meanOutage returns the mean and its standard error, in milliseconds.
func (m *siteMeasurement) meanOutage() (mean, standardError float64) {
	var outages []float64
	for _, loss := range m.Losses {
		outages = append(outages, milliseconds(loss.Outage))
	}
	mean, deviation := stat.MeanStdDev(outages, nil)
	return mean, stat.StdErr(deviation, float64(len(outages)))
}

func (m *siteMeasurement) meanSync() time.Duration {
	var total time.Duration
	for _, loss := range m.Losses {
		total += loss.Sync
	}
	return total / time.Duration(len(m.Losses))
}

// conditions describes the links and the machine during the measurement.
func (m *siteMeasurement) conditions() string {
	var loads []float64
	retried := 0
	for _, loss := range m.Losses {
		loads = append(loads, loss.Load)
		if loss.Terms > 1 {
			retried++
		}
	}
	text := fmt.Sprintf("%d kills, of which %d took several terms\n", len(m.Losses), retried)
	mean, standardError := m.meanOutage()
	text += fmt.Sprintf("the mean outage was %.0f ms, with a standard error of %.0f ms\n", mean, standardError)
	text += fmt.Sprintf("a sync took %.2f ms on average\n", milliseconds(m.meanSync()))
	text += fmt.Sprintf("a round trip within a site took %.2f ms\n", milliseconds(m.WithinSite))
	for _, l := range m.Links {
		text += fmt.Sprintf("a round trip %s-%s took %.2f ms, and was set to %v\n",
			l.From, l.To, milliseconds(l.Measured), l.RoundTrip)
	}
	text += fmt.Sprintf("the load average was %.1f to %.1f\n", slices.Min(loads), slices.Max(loads))
	return text
}

func milliseconds(d time.Duration) float64 { return 1000 * d.Seconds() }

func median(values []float64) float64 {
	return stats.InterpolatedQuantile(slices.Sorted(slices.Values(values)), 0.5)
}
