package services

import (
	"github.com/invopop/jsonschema"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	model "lightcone/internal/services/model"
	"lightcone/models/dist"
)

// call describes a call to a service.
type call struct {
	To          string                `yaml:"to" jsonschema_description:"the service to call"`
	Endpoint    string                `yaml:"endpoint" jsonschema_description:"the endpoint to call, if the service has endpoints"`
	Probability *document.Probability `yaml:"probability" jsonschema_description:"the probability that the call is made; by default 1"`
	On          model.Access          `yaml:"on" jsonschema:"enum=reads,enum=writes" jsonschema_description:"make the call only for reads or only for writes; in clients.workload.mix, get is a read and everything else is a write; by default both"`
	Wait        *bool                 `yaml:"wait" jsonschema_description:"if false, the request continues without waiting for the response; by default true"`
	Urgent      bool                  `yaml:"urgent" jsonschema_description:"the call and all its downstream calls take priority over other requests in queues"`

	Times    times             `yaml:"times" jsonschema_description:"number of calls, each for a different key, or a distribution from which each request samples the number, such as poisson(mean=3); by default 1"`
	Parallel int               `yaml:"parallel" jsonschema:"minimum=1,maximum=10000" jsonschema_description:"with 'times': the maximum number of these calls in flight, so 1 makes them one after the other; by default all at once"`
	Each     bool              `yaml:"each" jsonschema_description:"call every instance in service in parallel (a fan-out to shards); a response that lacks a shard is degraded"`
	Need     int               `yaml:"need" jsonschema:"minimum=1" jsonschema_description:"with 'times' or 'each': the number of responses needed; by default all. With 'each', they form a quorum and the response is not degraded, unless the callee is sharded ('store' or 'split')"`
	Merge    document.Duration `yaml:"merge" jsonschema_description:"the caller's processing time per call, after the calls have ended"`

	Timeout   span            `yaml:"timeout" jsonschema_description:"timeout of one attempt; by default none"`
	Deadline  span            `yaml:"deadline" jsonschema_description:"time limit across all attempts; by default none"`
	Propagate bool            `yaml:"propagate" jsonschema_description:"send the deadline to the callee, so that it and its downstream services drop expired requests"`
	Retry     *scenario.Retry `yaml:"retry" jsonschema_description:"retry policy for failed attempts, such as {policy: full-jitter, base: 10ms, attempts: 3}; each calling instance has its own budget; by default no retries"`
	Hedge     span            `yaml:"hedge" jsonschema_description:"send a second request if the first has no response within this time. It goes to another instance, unless only one is usable or the balancer is hash; by default never"`
	Cancel    bool            `yaml:"cancel" jsonschema_description:"cancel attempts that time out, hedges that lose, and calls that the request no longer needs, as gRPC does. The callee drops a canceled request from its queue and cancels the request's own calls; processing that has begun continues unless the callee is interruptible"`
	Breaker   *breaker        `yaml:"breaker" jsonschema_description:"a circuit breaker at each calling instance: after many failures, calls fail immediately until probes succeed; {} uses the defaults"`
	Limit     int             `yaml:"limit" jsonschema:"minimum=1" jsonschema_description:"a bulkhead: the maximum number of these calls in flight per calling instance; further calls fail immediately; by default no limit"`
	Fallback  model.Fallback  `yaml:"fallback" jsonschema:"enum=old,enum=partial" jsonschema_description:"the substitute for a failed call, which makes the response degraded. old: the caller's last response to a read of the key, if any; partial: continue without a result; by default the request fails"`
}

type breaker struct {
	Window   int     `yaml:"window" jsonschema:"minimum=1,maximum=10000" jsonschema_description:"number of recent attempts considered; by default 20"`
	Failures float64 `yaml:"failures" jsonschema:"exclusiveMinimum=0,maximum=1" jsonschema_description:"the share of failures in a full window at which the breaker opens; by default 50%"`
	Open     span    `yaml:"open" jsonschema_description:"how long the breaker stays open before it becomes half-open; by default 5s"`
	Probes   int     `yaml:"probes" jsonschema:"minimum=1,maximum=10000" jsonschema_description:"number of attempts admitted when half-open; the breaker closes if all succeed; by default 1"`
}

// shortCall is a call, or just the name of the service to call.
type shortCall call

// Fill decodes a call, written as a service name or as a mapping.
func (c *shortCall) Fill(d *document.Decoder, v *document.Value, path string) {
	switch v.Shape {
	case document.Text:
		c.To = v.Raw
	case document.Mapping:
		var own document.Decoder
		own.Into(v, (*call)(c), path)
		d.Problems = append(d.Problems, document.Merge(own.Problems, c.Retry.Check(v.Get("retry"), path+".retry"))...)
	case document.Sequence:
		d.Bad(v, path, "", "one call; write parallel calls as {at-once: [a, b]}")
	default:
		d.Bad(v, path, "", "the name of a service (in quotes, if it is a number), or a call, such as {to: db, timeout: 100ms}")
	}
}

// step is one item in a service's calls list: a single call, or a group under at-once or one-of.
type step struct {
	shortCall `yaml:",inline"`
	several   `yaml:",inline"`
}

type several struct {
	AtOnce []shortCall `yaml:"at-once" jsonschema:"minItems=1,maxItems=1000" jsonschema_description:"calls to make in parallel, as one step; the request continues when all have finished"`
	OneOf  []shortCall `yaml:"one-of" jsonschema:"minItems=1,maxItems=1000" jsonschema_description:"alternative calls, of which at most one is made; their probabilities must add up to 1 or less"`
}

// Fill decodes a single call, or a group of calls under at-once or one-of.
func (s *step) Fill(d *document.Decoder, v *document.Value, path string) {
	form := "at-once"
	if v.Get(form) == nil {
		form = "one-of"
	}
	if v.Get(form) == nil {
		s.shortCall.Fill(d, v, path)
		return
	}
	d.Into(v, &s.several, path)
	for _, k := range v.Keys {
		if k.Name != form {
			d.Problems = append(d.Problems, k.Problem(document.Member(path, k.Name), document.Shorten(k.Name, 60)+" together with "+form, form+" alone: each of its calls has its own keys"))
		}
	}
}

// span is a duration that must be positive, because the model would take 0 to mean the default.
type span document.Duration

// JSONSchemaAlias makes the schema describe a span as a duration.
func (span) JSONSchemaAlias() any { return document.Duration(0) }

// Set reads a duration of more than 0s.
func (s *span) Set(v *document.Value) *document.Complaint {
	c := (*document.Duration)(s).Set(v)
	if c == nil && *s == 0 {
		return document.Wrong("", "more than 0s; omit the key (or use null in an override) for the default")
	}
	return c
}

// times is a number of calls, or a distribution of such numbers.
type times struct {
	fixed   int
	sampled dist.Dist
}

// JSONSchema returns the schema of both forms.
func (times) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Description: "a number of calls, or a distribution of numbers: poisson(mean=3), mixture(0.7: 1, 0.3: 4)",
		AnyOf: []*jsonschema.Schema{{Type: "integer", Minimum: "1", Maximum: "10000"}, {Type: "string"}}}
}

// Set reads a whole number or a distribution.
func (t *times) Set(v *document.Value) (c *document.Complaint) {
	const want = "a whole number from 1 to 10000, or a distribution, such as poisson(mean=3)"
	if v.Numeric(true); v.Shape == document.Text {
		t.sampled, c = document.Distribution(v, dist.Numbers, want)
		return c
	}
	n, ok := v.Whole()
	if !ok || n < 1 || n > model.MaxInstances {
		return document.Wrong("", want)
	}
	t.fixed = int(n)
	return nil
}
