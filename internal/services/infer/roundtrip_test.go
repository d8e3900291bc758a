package infer

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/services"
	model "lightcone/internal/services/model"
	"lightcone/internal/services/spans"
	"lightcone/internal/testkit/long"
)

// export runs a built-in system without its faults, and returns its spans and its record.
func export(t testing.TB, name string, requests int, rate float64, sets ...string) (*bytes.Buffer, *model.Record) {
	s, _, err := experiments.Catalog().Open(name, append(sets, "faults=[]", "warm-up=0s", "network.latency=500us",
		fmt.Sprintf("clients.workload={loop: open, rate: %v/s}", rate), fmt.Sprintf("duration=%.0fs", float64(requests)/rate))...)
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	var b bytes.Buffer
	x, how := spans.NewExporter(&b, services.SystemOf(s), 1), scenario.Execution{Quick: true}
	services.ReportSpans(&how, x.Add)
	o, err := p.Execute(how)
	require.NoError(t, err)
	require.NoError(t, x.Close())
	return &b, services.RecordOf(o)
}

// graph returns the mean number of calls on each edge, per request to the caller.
func graph(s *model.System) map[string]float64 {
	edges, instances := map[string]float64{}, map[string]int{}
	for _, service := range s.Services {
		instances[service.Name] = service.Instances
	}
	for _, service := range s.Services {
		for _, step := range service.Calls {
			for _, c := range step.Calls {
				n := float64(max(c.Times, 1))
				if c.Each {
					n = float64(instances[c.To])
				}
				if c.Chance != nil {
					n *= *c.Chance
				}
				edges[fmt.Sprintf("%s -> %s (queue: %v, one-of: %v, in a step of %d)", service.Name, c.To, service.Messages != nil, step.OneOf, len(step.Calls))] = n
			}
		}
	}
	return edges
}

func requireSameLatency(t *testing.T, what string, original, imported *model.Histogram) {
	t.Helper()
	for _, q := range []float64{0.5, 0.99} {
		t.Logf("%s, p%v: original %v, imported %v", what, 100*q, original.Quantile(q), imported.Quantile(q))
		require.InEpsilon(t, original.Quantile(q), imported.Quantile(q), 0.1)
	}
}

func TestRoundTrip(t *testing.T) {
	for _, c := range []struct {
		name     string
		requests int
		rate     float64
	}{
		{"three-tier", 10000, 20}, {"chain", 10000, 5}, {"fan-out", 2000, 2}, {"transit-tracker", long.Size(1500, 10000), 10}, {"jackson", 20000, 2}, {"worker-pool", 1000, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.name != "worker-pool" && c.name != "transit-tracker" {
				long.Only(t, "a 99th percentile needs thousands of traces")
			}
			file, original := export(t, c.name, c.requests, c.rate)
			var set spans.Set
			require.NoError(t, set.Read("spans.jsonl", file))
			m, err := Infer(&set, Options{})
			require.NoError(t, err)
			m.Duration = time.Duration(float64(c.requests) / c.rate * float64(time.Second))
			s := load(t, m)

			want, got := graph(original.System), graph(services.SystemOf(s))
			require.Equal(t, slices.Sorted(maps.Keys(want)), slices.Sorted(maps.Keys(got)), "%s", m.YAML())
			require.InDeltaMapValues(t, want, got, 0.03)
			require.InEpsilon(t, c.rate, m.Rate, 0.1)

			// The original run's own statistics are the reference, so the spans are checked too.
			p, err := s.Plan(2)
			require.NoError(t, err)
			o, err := p.Execute(scenario.Execution{Quick: true})
			require.NoError(t, err)
			imported := services.RecordOf(o)
			requireSameLatency(t, "entry", &original.Entries[0].Latency, &imported.Entries[0].Latency)
			for i, service := range original.System.Services {
				if service.Messages != nil { // users do not wait for consumers
					j := slices.IndexFunc(imported.System.Services, func(s model.Service) bool { return s.Name == service.Name })
					requireSameLatency(t, "message age", &original.Ages[i], &imported.Ages[j])
				}
			}
		})
	}
}

// BenchmarkImport reads and infers. The time per span must not grow with the number of spans.
func BenchmarkImport(b *testing.B) {
	for _, n := range []int{10_000, 100_000, 1_000_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			file, _ := export(b, "three-tier", n/6, 100)
			var set spans.Set
			for b.Loop() {
				set = spans.Set{}
				require.NoError(b, set.Read("spans.jsonl", bytes.NewReader(file.Bytes())))
				_, err := Infer(&set, Options{})
				require.NoError(b, err)
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*len(set.Spans)), "ns/span")
		})
	}
}
