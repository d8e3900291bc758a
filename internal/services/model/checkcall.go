package services

import (
	"fmt"
	"math"
	"strconv"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// sumSlack is the rounding error allowed when probabilities must add up to 1.
const sumSlack = 1e-9

// pathOfCall returns the path of call j of step i within a service.
func pathOfCall(s *Step, i, j int) string {
	switch {
	case s.OneOf:
		return fmt.Sprintf("calls[%d].one-of[%d]", i, j)
	case len(s.Calls) > 1:
		return fmt.Sprintf("calls[%d].at-once[%d]", i, j)
	}
	return fmt.Sprintf("calls[%d]", i)
}

// likelihood returns the probability that a request makes a call. An invalid Chance counts as 0.
func likelihood(k *Call, of Access) float64 {
	switch {
	case k.On != "" && k.On != of:
		return 0
	case k.Chance == nil:
		return 1
	case *k.Chance >= 0 && *k.Chance <= 1:
		return *k.Chance
	}
	return 0
}

func (c checker) steps(s *Service, steps []Step) {
	for i := range steps {
		step, in := &steps[i], c.within(fmt.Sprintf("calls[%d]", i))
		in.refuse(len(step.Calls) == 0, "", "no call", "at least one")
		sum := 0.0
		for j := range step.Calls {
			k, at := &step.Calls[j], c.within(pathOfCall(step, i, j))
			sum += likelihood(k, k.On)
			if s.Messages != nil {
				at.delivery(k)
			} else {
				at.call(k)
				at.refuse(k.Merge != 0 && !s.HoldsWorkers(), "merge", "merge work in a request that has released its worker", "merge only with async: false")
			}
		}
		if step.OneOf && sum > 1+sumSlack {
			in.bad("one-of", fmt.Sprintf("probabilities that add up to %.10g", sum), "a probability for each call, adding up to at most 1")
		}
	}
}

// callee checks a call's target and the conditions under which it is made. It returns nil if the callee is unknown.
func (c checker) callee(k *Call) *Service {
	c.condition(k)
	to := c.named("to", k.To)
	c.endpointOf(to, k.Endpoint)
	return to
}

func (c checker) condition(k *Call) {
	if k.Chance != nil {
		c.probability("probability", *k.Chance)
	}
	checkWord(c, "on", k.On, Reads, Writes)
}

// delivery checks a call made by a message queue.
func (c checker) delivery(k *Call) {
	c.callee(k)
	for _, part := range []keyUse{
		{"wait", k.NoWait}, {"urgent", k.Urgent}, {"times", k.Times != 0 || k.Count != nil}, {"parallel", k.Parallel != 0}, {"each", k.Each}, {"need", k.Need != 0}, {"merge", k.Merge != 0},
		{"timeout", k.Timeout != 0}, {"deadline", k.Deadline != 0}, {"propagate", k.Propagate}, {"retry", k.Retry != nil || k.Budget != kv.Budget{} || k.RetryLimit != nil || k.Avoid},
		{"hedge", k.Hedge != 0}, {"cancel", k.Cancel}, {"breaker", k.Breaker != nil}, {"limit", k.Limit != 0}, {"fallback", k.Fallback != ""},
	} {
		c.refuse(part.there, part.key, part.key+" on a message delivery", "only to, endpoint, probability and on; redelivery is configured under messages")
	}
}

func (c checker) call(k *Call) { c.options(k, c.callee(k)) }

// options checks how a call is made. to is nil if the callee is unknown.
func (c checker) options(k *Call, to *Service) {
	c.fanOut(k, to)
	c.time("timeout", k.Timeout)
	c.time("deadline", k.Deadline)
	c.time("hedge", k.Hedge)
	c.refuse(k.Timeout > 0 && k.Hedge >= k.Timeout, "hedge", k.Hedge.String(), "less than the timeout, "+k.Timeout.String())
	c.refuse(k.Propagate && k.Timeout == 0 && k.Deadline == 0, "propagate", "nothing to propagate", "a timeout or a deadline on the same call")
	c.sound("retry.budget", k.Budget)
	if k.Retry != nil && c.sound("retry", k.Retry) {
		c.refuse(spins(k.Retry), "retry", "unlimited attempts with no backoff", "a base of more than 0s, or a number of attempts")
	}
	c.retries(k, to)
	if b := k.Breaker; b != nil {
		c.count("breaker.window", b.Window, 0, MaxInstances)
		c.probability("breaker.failures", b.Failures)
		c.time("breaker.open", b.Open)
		c.count("breaker.probes", b.Probes, 0, MaxInstances)
	}
	c.count("limit", k.Limit, 0, MaxCount)
	checkWord(c, "fallback", k.Fallback, OldValue, Partial)
	c.refuse(k.NoWait && k.Fallback != "", "fallback", "a fallback on a call that nothing waits for", "no fallback with wait: false")
	c.refuse(k.On == Writes && k.Fallback == OldValue, "fallback", "an old value for writes", "partial: only reads have old values")
}

// fanOut checks how many calls are made in parallel. to is nil if the callee is unknown.
func (c checker) fanOut(k *Call, to *Service) {
	c.count("times", k.Times, 0, MaxInstances)
	c.count("need", k.Need, 0, MaxCount)
	c.time("merge", k.Merge)
	c.count("parallel", k.Parallel, 0, MaxInstances)
	c.refuse(k.Parallel > 0 && k.Times == 0 && k.Count == nil, "parallel", "parallel without times", "parallel only with times, the number of calls")
	c.refuse(k.Parallel > 0 && k.NoWait, "parallel", "parallel on calls that nothing waits for", "no parallel with wait: false")
	c.refuse(k.Count != nil && c.sound("times", k.Count) && k.Times != 0, "times", "both a number and a distribution", "only one of them")
	switch {
	case k.Each && (k.Times != 0 || k.Count != nil):
		c.bad("times", "both times and each", "only one of them")
	case k.Need <= 0, k.Count != nil:
	case !k.Each && k.Times == 0:
		c.bad("need", "need with a single call", "need only with times or each")
	case !k.Each && k.Need > k.Times:
		c.bad("need", strconv.Itoa(k.Need), fmt.Sprint("at most times, ", k.Times))
	case k.Each && to != nil && k.Need > to.Most():
		c.bad("need", strconv.Itoa(k.Need), fmt.Sprint("at most the number of instances, ", to.Most()))
	}
}

// spins reports whether a retry policy retries forever without any backoff.
func spins(policy kv.Retrier) bool {
	r := sim.NewRand(0)
	for range 16 {
		if wait, again := policy.Next(math.MaxInt32, 0, &r); !again || wait > 0 {
			return false
		}
	}
	return true
}
