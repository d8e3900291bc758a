package kernel

import (
	"syscall"
	"time"
)

// applyOptions restarts the timers that depend on the socket's options.
func (s *stream) applyOptions() {
	s.armKeepalive(s.socket.options.keepalive.idle)
	if _, limited := s.untilUserTimeout(); limited {
		s.owner.alarms.stop(s.retransmit)
		s.armRetransmit()
	}
}

// untilUserTimeout returns the time after which TCP_USER_TIMEOUT ends the connection, unless it makes progress.
func (s *stream) untilUserTimeout() (left time.Duration, limited bool) {
	limit := s.socket.options.userTimeout
	switch {
	case limit == 0:
	case len(s.unacked) > 0:
		return limit - s.owner.env.Now().Sub(s.unacked[0].sentAt), true
	case s.blocked:
		return limit - s.owner.env.Now().Sub(s.blockedAt), true
	}
	return 0, false
}

// timedOut reports whether the stream has waited too long for its peer.
func (s *stream) timedOut() bool {
	if s.connecting && s.stalled >= connectTimeout(s.socket.options.synRetries) {
		return true
	}
	if left, limited := s.untilUserTimeout(); limited {
		return left <= 0
	}
	return s.stalled >= dataTimeout
}

// connectTimeout returns the time that a SYN and its retransmissions take: 127 s for Linux's default of 6.
func connectTimeout(retries int) time.Duration {
	var total time.Duration
	rto := synRTO
	for range retries + 1 {
		total += rto
		rto = min(2*rto, maxRTO)
	}
	return total
}

// armKeepalive applies the socket's keepalive options.
func (s *stream) armKeepalive(wait time.Duration) {
	s.owner.alarms.stop(s.probe)
	if s.socket.options.keepalive.on && s.err == nil {
		s.probed, s.probe = s.received, s.owner.after(wait, s.keepalive)
	}
}

// keepalive probes the peer if the connection has been idle.
func (s *stream) keepalive() {
	options, self := s.socket.options.keepalive, s.owner.node
	reachable := s.peer != nil && s.hears(s.to) && s.peer.hears(self) && (s.to.process != nil || s.to.refuses)
	switch {
	case s.received != s.probed, reachable && s.peer.owner.alive() && s.peer.err == nil:
		s.failures = 0
		s.armKeepalive(options.idle)
	case reachable:
		s.abort(syscall.ECONNRESET)
	case len(s.unacked) > 0: // retransmission decides when to give up
		s.armKeepalive(options.idle)
	case s.probesExhausted():
		s.abort(syscall.ETIMEDOUT)
	default:
		s.failures++
		s.armKeepalive(options.interval)
	}
}

// probesExhausted reports whether keepalive gives up. TCP_USER_TIMEOUT overrides the number of probes.
func (s *stream) probesExhausted() bool {
	o := &s.socket.options
	if o.userTimeout == 0 {
		return s.failures >= o.keepalive.probes
	}
	silence := o.keepalive.idle + time.Duration(s.failures)*o.keepalive.interval
	return s.failures > 0 && silence >= o.userTimeout
}
