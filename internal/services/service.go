package services

import (
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	model "lightcone/internal/services/model"
)

// service is one entry in a scenario's services section.
type service struct {
	Instances     int                  `yaml:"instances" jsonschema:"minimum=1,maximum=10000" jsonschema_description:"number of instances, each with its own workers and queue; with 'scale', the initial number; by default 1"`
	Workers       int                  `yaml:"workers" jsonschema:"minimum=1" jsonschema_description:"number of requests that an instance serves concurrently; a worker stays busy while its request waits for calls, unless async is set; by default 1"`
	Time          *document.Law        `yaml:"time" jsonschema_description:"processing time of a request before its calls, such as 5ms or exponential(mean=5ms); a 'slow' fault multiplies it; by default none"`
	Split         bool                 `yaml:"split" jsonschema_description:"divide 'time' evenly among the instances, as for shards that are called with each: true"`
	Errors        document.Probability `yaml:"errors" jsonschema_description:"the share of requests whose processing ends in an error, such as 1%"`
	Calls         []step               `yaml:"calls" jsonschema:"maxItems=1000" jsonschema_description:"the calls that a request makes after processing, in order; the request fails as soon as one call fails"`
	Endpoints     endpoints            `yaml:"endpoints" jsonschema_description:"named kinds of request, such as HTTP routes, each with its own time, errors and calls; they share the workers and the queue, and calls must name one"`
	Async         *bool                `yaml:"async" jsonschema_description:"free the worker once processing is done, instead of holding it during the calls; by default true for a cache and false otherwise"`
	Silent        bool                 `yaml:"silent" jsonschema_description:"a crashed instance does not respond, so callers wait for their timeout; by default calls to it are refused after a round trip"`
	Interruptible bool                 `yaml:"interruptible" jsonschema_description:"processing stops as soon as the caller cancels the request, as in a handler that watches its context; by default it runs to its end"`
	PreEmpt       bool                 `yaml:"pre-empt" jsonschema_description:"an urgent request takes the worker of a non-urgent one, which fails"`
	Own           *document.Law        `yaml:"own" jsonschema_description:"time between requests that each instance generates itself, such as a periodic task or background load"`
	Zones         []string             `yaml:"zones" jsonschema:"minItems=1" jsonschema_description:"zones assigned to the instances in rotation; used for faults by zone, as the regions of network.matrix, and as the places of domains (eu/a for two levels)"`
	Queue         shortQueue           `yaml:"queue" jsonschema_description:"each instance's request queue; a number sets its limit; by default unbounded and first in, first out"`
	RateLimit     *scenario.RateLimit  `yaml:"rate-limit" jsonschema_description:"a token bucket at each instance, like Envoy's local rate limit; a request that finds no token is shed before it reaches the queue; by default no limit"`

	Balancer model.Balancer        `yaml:"balancer" jsonschema:"enum=round-robin,enum=random,enum=least-loaded,enum=two-choices,enum=hash,enum=free" jsonschema_description:"how each caller chooses an instance. round-robin: in turn; random: at random; least-loaded: the least loaded of all; two-choices: the less loaded of two random instances; hash: consistent hashing of the key; free: calls wait at the caller for a free worker until their deadline (the timeout starts when they are sent). The default is hash for a store or a service with effects: once. Otherwise it is free for message deliveries, and round-robin for all other calls"`
	Reports  document.Duration     `yaml:"reports" jsonschema_description:"for the least-loaded and two-choices balancers: interval between load reports to callers; by default each caller counts its own calls in flight"`
	Health   *health               `yaml:"health" jsonschema_description:"health checks that take instances out of service and put them back; {} uses the defaults; by default callers keep calling an instance that is down"`
	Outliers *outliers             `yaml:"outliers" jsonschema_description:"outlier detection as in Envoy: each caller stops using an instance that keeps failing; {} uses Envoy's defaults, which eject nothing from fewer than 10 instances"`
	Panic    *document.Probability `yaml:"panic" jsonschema_description:"the panic threshold: if less than this share of the instances is healthy and not ejected, callers use all of them (as in Envoy, a threshold above 71.4% acts as 71.4%); with 0%, calls fail when no instance is left; by default 50% with 'outliers', and otherwise callers use all instances only if none is healthy"`
	Scale    *scale                `yaml:"scale" jsonschema_description:"autoscaling: adds and removes instances to keep a metric at its target; unhealthy instances are removed first"`
	Effects  model.Effects         `yaml:"effects" jsonschema:"enum=counted,enum=once" jsonschema_description:"how duplicate writes and messages are handled. counted: they take effect again and are counted; once: a durable idempotency token prevents duplicates, which the run checks; by default duplicates are not tracked"`

	Cache    *cache    `yaml:"cache" jsonschema_description:"makes the service a cache, which serves reads of the keys that it holds, and passes misses and writes to the services in 'calls' (clients.workload.keys and mix determine the requests)"`
	Messages *messages `yaml:"messages" jsonschema_description:"makes the service a message queue, which responds once the request is on disk and then delivers it to each service listed in 'calls'"`
	Job      *job      `yaml:"job" jsonschema_description:"makes each request a job, which repeats the calls step by step and rolls back to its last checkpoint when a call fails"`
	Store    bool      `yaml:"store" jsonschema_description:"makes the service a store, which versions each key so that stale reads can be detected; its instances are shards"`
	Replica  *replica  `yaml:"replica" jsonschema_description:"makes the service a replica, which serves reads from copies of a store's writes"`
}

type endpoint struct {
	Time   *document.Law        `yaml:"time" jsonschema_description:"processing time of a request before its calls; by default none"`
	Errors document.Probability `yaml:"errors" jsonschema_description:"the share of requests whose processing ends in an error, such as 1%"`
	Calls  []step               `yaml:"calls" jsonschema:"maxItems=1000" jsonschema_description:"the calls that a request makes after processing, in order, with the same keys as the calls of a service"`
}

// endpoints is a mapping from names to endpoints that keeps their order.
type endpoints struct {
	names []string
	list  []endpoint
}

// JSONSchemaAlias makes the schema describe endpoints as a mapping.
func (endpoints) JSONSchemaAlias() any { return map[string]endpoint{} }

// Fill decodes the endpoints in the order of the file.
func (e *endpoints) Fill(d *document.Decoder, v *document.Value, path string) {
	if len(v.Keys) == 0 {
		d.Bad(v, path, "", "at least one named endpoint, such as {GET /cart: {time: 2ms}}")
	}
	e.list = make([]endpoint, len(v.Keys))
	for i, k := range v.Keys {
		e.names = append(e.names, k.Name)
		d.Into(k.Value, &e.list[i], document.Member(path, k.Name))
	}
}

type queue struct {
	Limit    *int        `yaml:"limit" jsonschema:"minimum=0" jsonschema_description:"maximum number of waiting requests, not counting those that have a worker; further requests are rejected; by default no limit"`
	Order    model.Order `yaml:"order" jsonschema:"enum=fifo,enum=lifo,enum=adaptive-lifo,enum=deadline,enum=codel" jsonschema_description:"fifo: oldest first; lifo: newest first; adaptive-lifo: newest first while the queue is overloaded; deadline: earliest propagated deadline first; codel: oldest first, but an overloaded queue sheds requests that waited longer than 'target'; by default fifo"`
	Target   span        `yaml:"target" jsonschema_description:"for codel and adaptive-lifo: target queueing delay; the queue is overloaded once the delay has exceeded it for 'interval'; by default 5ms"`
	Interval span        `yaml:"interval" jsonschema_description:"for codel and adaptive-lifo: how long the queueing delay must stay above 'target'; by default 100ms"`
}

// shortQueue is a queue, or just its limit.
type shortQueue queue

// Fill decodes a queue, written as a mapping or as just its limit.
func (q *shortQueue) Fill(d *document.Decoder, v *document.Value, path string) {
	switch v.Numeric(true); v.Shape {
	case document.Mapping:
		d.Into(v, (*queue)(q), path)
	default:
		if n, ok := v.Whole(); ok && n >= 0 {
			q.Limit = new(int(n))
		} else {
			d.Bad(v, path, "", "a queue limit, such as 100, or a mapping, such as {limit: 100, order: codel}")
		}
	}
}

type health struct {
	Every   span `yaml:"every" jsonschema_description:"time between checks; a check fails if it is unanswered when the next one starts; by default 1s"`
	Out     int  `yaml:"out" jsonschema:"minimum=1" jsonschema_description:"consecutive failed checks that take an instance out of service; if all instances are out of service, callers use all of them; by default 3"`
	In      int  `yaml:"in" jsonschema:"minimum=1" jsonschema_description:"consecutive passed checks that put an instance back in service; by default 2"`
	Waiting span `yaml:"waiting" jsonschema_description:"also fail the check if a request has waited longer than this; by default a slow instance passes"`
}

type outliers struct {
	Consecutive  int                   `yaml:"consecutive" jsonschema:"minimum=1" jsonschema_description:"consecutive errors or timeouts that eject an instance (consecutive_5xx); by default 5"`
	Every        span                  `yaml:"every" jsonschema_description:"interval between sweeps, which compare success rates and end ejections (interval); by default 10s"`
	Base         span                  `yaml:"base" jsonschema_description:"an ejection lasts this long times the number of recent ejections (base_ejection_time); by default 30s"`
	Max          span                  `yaml:"max" jsonschema_description:"the longest ejection (max_ejection_time); by default 300s, or 'base' if that is longer"`
	MaxEjected   *document.Probability `yaml:"max-ejected" jsonschema_description:"the largest share of the instances that may be ejected (max_ejection_percent); by default 10%"`
	AlwaysOne    bool                  `yaml:"always-one" jsonschema_description:"allow one ejection even if that exceeds 'max-ejected' (always_eject_one_host)"`
	IgnoreHealth bool                  `yaml:"ignore-health" jsonschema_description:"keep an instance ejected when it passes a health check; by default that ends the ejection (successful_active_health_check_uneject_host)"`
	Volume       int                   `yaml:"volume" jsonschema:"minimum=1" jsonschema_description:"attempts per interval that an instance needs for its success rate to count (success_rate_request_volume); by default 100"`
	Hosts        int                   `yaml:"hosts" jsonschema:"minimum=1" jsonschema_description:"instances with that volume that are needed to compare success rates (success_rate_minimum_hosts); by default 5"`
	Deviations   float64               `yaml:"deviations" jsonschema:"exclusiveMinimum=0" jsonschema_description:"an instance is ejected if its success rate is this many standard deviations below the mean (success_rate_stdev_factor / 1000); by default 1.9"`
}

type scale struct {
	Policy    model.ScalePolicy     `yaml:"policy" jsonschema:"enum=target-tracking,enum=kubernetes" jsonschema_description:"target-tracking: size the group for the target, add one instance for each that does not respond, and wait for warm-ups and cool-downs; kubernetes: the algorithm of the HorizontalPodAutoscaler, with its defaults: metric cpu, target 0.8, every 15s, tolerance 10%, window 5m; by default target-tracking"`
	Min       int                   `yaml:"min" jsonschema:"minimum=1,maximum=10000" jsonschema_description:"minimum number of instances; by default 1"`
	Max       int                   `yaml:"max" jsonschema:"required,minimum=1,maximum=10000" jsonschema_description:"maximum number of instances"`
	Metric    model.Metric          `yaml:"metric" jsonschema:"enum=utilization,enum=utilisation,enum=cpu,enum=backlog" jsonschema_description:"utilization (or utilisation): the share of workers that are busy; cpu: the same, but a worker that waits for a call is not busy; backlog: requests at an instance plus messages waiting for it; by default utilization"`
	Target    float64               `yaml:"target" jsonschema:"exclusiveMinimum=0" jsonschema_description:"target value of the metric per instance; by default 0.6 for utilization and cpu, and 10 for backlog"`
	Every     span                  `yaml:"every" jsonschema_description:"interval between evaluations of the metric; by default 10s"`
	WarmUp    document.Duration     `yaml:"warm-up" jsonschema_description:"time until a new instance is in service; by default 0s"`
	CoolDown  document.Duration     `yaml:"cool-down" jsonschema_description:"minimum time between changes; by default 0s"`
	Tolerance *document.Probability `yaml:"tolerance" jsonschema_description:"make no change while the metric is within this share of the target; by default 0%"`
	Window    *document.Duration    `yaml:"window" jsonschema_description:"the scale-down stabilization window: shrink only to the largest size that was recommended within this time; by default 0s"`
}

type cache struct {
	TTL          span `yaml:"ttl" jsonschema_description:"how long an entry stays valid; by default forever"`
	Size         int  `yaml:"size" jsonschema:"minimum=1" jsonschema_description:"maximum keys per instance; the least recently used is evicted; by default no limit"`
	SingleFlight bool `yaml:"single-flight" jsonschema_description:"a miss waits for an in-flight fetch of the same key, which prevents a stampede"`
	Invalidate   bool `yaml:"invalidate" jsonschema_description:"a write through the cache removes its key from all instances"`
}

type messages struct {
	Delivery   string `yaml:"delivery" jsonschema:"enum=at-least-once,enum=at-most-once" jsonschema_description:"at-least-once: a message is removed when it is acknowledged; at-most-once: it is removed before delivery; by default at-least-once"`
	Visibility span   `yaml:"visibility" jsonschema_description:"time until an unacknowledged delivery is repeated; by default 30s"`
	Deliveries int    `yaml:"deliveries" jsonschema:"minimum=1" jsonschema_description:"number of deliveries after which a message becomes a dead letter; by default no limit"`
	Limit      int    `yaml:"limit" jsonschema:"minimum=1" jsonschema_description:"maximum messages per instance; further messages are rejected; by default no limit"`
}

type job struct {
	Steps      int        `yaml:"steps" jsonschema:"required,minimum=1" jsonschema_description:"number of steps in the job; each step makes the service's calls once"`
	Every      int        `yaml:"every" jsonschema:"minimum=0" jsonschema_description:"steps between checkpoints; by default there are none, and a failure restarts the job from the beginning"`
	Checkpoint *shortCall `yaml:"checkpoint" jsonschema_description:"the call that writes a checkpoint; by default checkpoints take no time"`
	Restart    span       `yaml:"restart" jsonschema_description:"delay from a failure until the job resumes; by default 1s"`
}

type replica struct {
	Of  string        `yaml:"of" jsonschema:"required" jsonschema_description:"the service with store: true whose writes are copied"`
	Lag *document.Law `yaml:"lag" jsonschema_description:"delay before a write is sent to the replica; by default none"`
}
