//go:build amd64 || arm64

package kernel

import (
	"cmp"
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"strings"
	"syscall"
	"time"
)

// The levels of options.
const (
	socketLevel = syscall.SOL_SOCKET
	tcpLevel    = syscall.IPPROTO_TCP
	ipv4Level   = syscall.IPPROTO_IP
	ipv6Level   = syscall.IPPROTO_IPV6
)

// The options that package syscall does not export on every architecture.
const (
	soReusePort         = 15
	tcpUserTimeout      = 18
	tcpFastOpen         = 23
	tcpNotSentLowWater  = 25
	tcpFastOpenConnect  = 30
	ipBindAddressNoPort = 24
	ipv6DontFragment    = 62
	joinGroup           = 42 // MCAST_JOIN_GROUP
	joinSourceGroup     = 46
)

const (
	maxOptionSize = 256
	// Linux's limits for SO_SNDBUF and SO_RCVBUF.
	minSendBuffer    = 4608
	minReceiveBuffer = 2304
	maxBuffer        = 4 << 20
)

// intOption describes an option whose value is an int.
type intOption struct {
	min, max int32 // other values are invalid
	isFlag   bool  // any value but 0 means 1
	// An option without these functions is kept in options.stored.
	get     func(*socket) int32
	set     func(*socket, int32) // nil if the option is read-only
	initial int32                // of a stored option
}

func flagOption(field func(*options) *bool) intOption {
	return intOption{
		isFlag: true,
		get:    func(s *socket) int32 { return boolToInt(*field(&s.options)) },
		set:    func(s *socket, v int32) { *field(&s.options) = v != 0 },
	}
}

func countOption(most int32, field func(*options) *int) intOption {
	return intOption{
		min: 1,
		max: most,
		get: func(s *socket) int32 { return int32(*field(&s.options)) },
		set: func(s *socket, v int32) { *field(&s.options) = int(v) },
	}
}

func durationOption(unit time.Duration, least, most int32, field func(*options) *time.Duration) intOption {
	return intOption{
		min: least,
		max: most,
		get: func(s *socket) int32 { return int32(*field(&s.options) / unit) },
		set: func(s *socket, v int32) { *field(&s.options) = time.Duration(v) * unit },
	}
}

// bufferOption describes SO_SNDBUF or SO_RCVBUF. Linux doubles the value, to allow for its bookkeeping.
func bufferOption(least, most uint32, tcpDefault int, field func(*options) *int) intOption {
	return intOption{
		min: math.MinInt32,
		max: math.MaxInt32,
		get: func(s *socket) int32 {
			if s.isTCP() {
				return int32(cmp.Or(*field(&s.options), tcpDefault))
			}
			return int32(cmp.Or(*field(&s.options), defaultBuffer))
		},
		set: func(s *socket, v int32) { *field(&s.options) = int(max(least, 2*min(uint32(v), most))) },
	}
}

func boolToInt(b bool) int32 {
	if b {
		return 1
	}
	return 0
}

func sendBuffer(o *options) *int    { return &o.sendBuffer }
func receiveBuffer(o *options) *int { return &o.receiveBuffer }

// intOptions lists the options whose value is an int. Any option that the kernel does not know fails with ENOPROTOOPT.
var intOptions = map[option]intOption{
	{socketLevel, syscall.SO_TYPE}:       {get: func(s *socket) int32 { return int32(socketTypes[s.kind]) }},
	{socketLevel, syscall.SO_DOMAIN}:     {get: func(s *socket) int32 { return int32(domains[s.family]) }},
	{socketLevel, syscall.SO_PROTOCOL}:   {get: func(s *socket) int32 { return int32(s.protocol()) }},
	{socketLevel, syscall.SO_ACCEPTCONN}: {get: func(s *socket) int32 { return boolToInt(s.listening) }},
	{socketLevel, syscall.SO_RCVLOWAT}:   {get: func(*socket) int32 { return 1 }},
	{socketLevel, syscall.SO_SNDLOWAT}:   {get: func(*socket) int32 { return 1 }},
	{socketLevel, syscall.SO_ERROR}: {get: func(s *socket) int32 {
		errno, _ := s.takeError().(syscall.Errno)
		return int32(errno)
	}},

	{socketLevel, syscall.SO_REUSEADDR}:   flagOption(func(o *options) *bool { return &o.reuseAddr }),
	{socketLevel, soReusePort}:            flagOption(func(o *options) *bool { return &o.reusePort }),
	{socketLevel, syscall.SO_KEEPALIVE}:   flagOption(func(o *options) *bool { return &o.keepalive.on }),
	{ipv4Level, syscall.IP_FREEBIND}:      flagOption(func(o *options) *bool { return &o.freeBind }),
	{ipv6Level, syscall.IPV6_V6ONLY}:      flagOption(func(o *options) *bool { return &o.v6Only }),
	{socketLevel, syscall.SO_SNDBUF}:      bufferOption(minSendBuffer, maxBuffer, 16<<10, sendBuffer),
	{socketLevel, syscall.SO_RCVBUF}:      bufferOption(minReceiveBuffer, maxBuffer, tcpBuffer, receiveBuffer),
	{socketLevel, syscall.SO_SNDBUFFORCE}: bufferOption(minSendBuffer, math.MaxInt32/2, 16<<10, sendBuffer),
	{socketLevel, syscall.SO_RCVBUFFORCE}: bufferOption(minReceiveBuffer, math.MaxInt32/2, tcpBuffer, receiveBuffer),
	{tcpLevel, syscall.TCP_KEEPCNT}:       countOption(127, func(o *options) *int { return &o.keepalive.probes }),
	{tcpLevel, syscall.TCP_SYNCNT}:        countOption(127, func(o *options) *int { return &o.synRetries }),

	{tcpLevel, syscall.TCP_KEEPIDLE}: durationOption(time.Second, 1, math.MaxInt16,
		func(o *options) *time.Duration { return &o.keepalive.idle }),
	{tcpLevel, syscall.TCP_KEEPINTVL}: durationOption(time.Second, 1, math.MaxInt16,
		func(o *options) *time.Duration { return &o.keepalive.interval }),
	{tcpLevel, tcpUserTimeout}: durationOption(time.Millisecond, 0, math.MaxInt32,
		func(o *options) *time.Duration { return &o.userTimeout }),
	{tcpLevel, syscall.TCP_DEFER_ACCEPT}: durationOption(time.Second, 0, math.MaxInt32,
		func(o *options) *time.Duration { return &o.deferAccept }),

	// These ask for control messages, or set what those report.
	{ipv4Level, syscall.IP_PKTINFO}:       {isFlag: true},
	{ipv4Level, syscall.IP_RECVTOS}:       {isFlag: true},
	{ipv4Level, syscall.IP_TOS}:           {max: 255},
	{ipv6Level, syscall.IPV6_RECVPKTINFO}: {isFlag: true},
	{ipv6Level, syscall.IPV6_RECVTCLASS}:  {isFlag: true},
	{ipv6Level, syscall.IPV6_TCLASS}:      {max: 255},

	// These have nothing to act on: the network has no routers, queues, fragments, broadcast or multicast, and TCP sends
	// every write at once.
	{socketLevel, syscall.SO_BROADCAST}:      {isFlag: true},
	{socketLevel, syscall.SO_DONTROUTE}:      {isFlag: true},
	{socketLevel, syscall.SO_OOBINLINE}:      {isFlag: true},
	{socketLevel, syscall.SO_PRIORITY}:       {max: math.MaxInt32},
	{socketLevel, syscall.SO_MARK}:           {min: math.MinInt32, max: math.MaxInt32},
	{tcpLevel, syscall.TCP_NODELAY}:          {isFlag: true},
	{tcpLevel, syscall.TCP_CORK}:             {isFlag: true},
	{tcpLevel, syscall.TCP_QUICKACK}:         {isFlag: true, initial: 1},
	{tcpLevel, syscall.TCP_MAXSEG}:           {min: 88, max: math.MaxInt16, initial: 536},
	{tcpLevel, syscall.TCP_LINGER2}:          {min: -1, max: 120, initial: 60},
	{tcpLevel, tcpFastOpen}:                  {max: math.MaxInt32},
	{tcpLevel, tcpFastOpenConnect}:           {max: 1},
	{tcpLevel, tcpNotSentLowWater}:           {max: math.MaxInt32},
	{ipv4Level, syscall.IP_TTL}:              {min: 1, max: 255, initial: 64},
	{ipv4Level, syscall.IP_MTU_DISCOVER}:     {max: 5, initial: syscall.IP_PMTUDISC_WANT},
	{ipv4Level, syscall.IP_MULTICAST_TTL}:    {max: 255, initial: 1},
	{ipv4Level, syscall.IP_MULTICAST_LOOP}:   {isFlag: true, initial: 1},
	{ipv4Level, ipBindAddressNoPort}:         {isFlag: true},
	{ipv6Level, syscall.IPV6_UNICAST_HOPS}:   {max: 255, initial: 64},
	{ipv6Level, syscall.IPV6_MTU_DISCOVER}:   {max: 5, initial: syscall.IPV6_PMTUDISC_WANT},
	{ipv6Level, syscall.IPV6_MULTICAST_HOPS}: {max: 255, initial: 1},
	{ipv6Level, syscall.IPV6_MULTICAST_LOOP}: {isFlag: true, initial: 1},
	{ipv6Level, ipv6DontFragment}:            {isFlag: true},
}

// multicastOptions are the options that join a multicast group, or choose the interface for one.
var multicastOptions = []option{
	{ipv4Level, syscall.IP_ADD_MEMBERSHIP}, {ipv4Level, syscall.IP_ADD_SOURCE_MEMBERSHIP}, {ipv4Level, syscall.IP_MULTICAST_IF},
	{ipv4Level, joinGroup}, {ipv4Level, joinSourceGroup},
	{ipv6Level, syscall.IPV6_JOIN_GROUP}, {ipv6Level, syscall.IPV6_MULTICAST_IF},
	{ipv6Level, joinGroup}, {ipv6Level, joinSourceGroup},
}

// hasLevel reports whether the options of a level apply to the socket.
func (s *socket) hasLevel(level int32) bool {
	switch level {
	case tcpLevel:
		return s.isTCP()
	case ipv4Level:
		return s.isIP()
	case ipv6Level:
		return s.family == familyIPv6
	}
	return level == socketLevel
}

func (s *socket) setOption(o option, value []byte) error {
	switch {
	case s.family == familyUnix && o.level != socketLevel:
		return syscall.EOPNOTSUPP
	case !s.hasLevel(o.level):
		return syscall.ENOPROTOOPT
	case slices.Contains(multicastOptions, o):
		return errors.New("multicast is not simulated")
	}
	switch o {
	case option{socketLevel, syscall.SO_LINGER}:
		var l syscall.Linger
		if _, err := binary.Decode(value, binary.NativeEndian, &l); err != nil {
			return syscall.EINVAL
		}
		s.options.lingers = l.Onoff != 0
		if s.options.lingers {
			s.options.linger = time.Duration(uint32(l.Linger)) * time.Second
		}
		return nil
	case option{socketLevel, syscall.SO_RCVTIMEO}:
		return decodeTimeout(value, &s.options.receiveTimeout)
	case option{socketLevel, syscall.SO_SNDTIMEO}:
		return decodeTimeout(value, &s.options.sendTimeout)
	case option{tcpLevel, syscall.TCP_CONGESTION}:
		name, _, _ := strings.Cut(string(value), "\x00")
		if !slices.Contains([]string{"reno", "cubic", "bbr"}, name) {
			return syscall.ENOENT
		}
		s.options.congestion = name
		return nil
	}
	return s.setIntOption(o, value)
}

func decodeTimeout(value []byte, timeout *time.Duration) error {
	var t syscall.Timeval
	if _, err := binary.Decode(value, binary.NativeEndian, &t); err != nil {
		return syscall.EINVAL
	}
	if t.Usec < 0 || t.Usec >= 1e6 {
		return syscall.EDOM
	}
	t.Sec = min(t.Sec, math.MaxInt32)
	*timeout = max(0, time.Duration(t.Nano()))
	return nil
}

func (s *socket) setIntOption(o option, value []byte) error {
	spec, known := intOptions[o]
	if !known || spec.get != nil && spec.set == nil {
		return syscall.ENOPROTOOPT
	}
	var v int32
	switch {
	case len(value) >= 4:
		v = int32(binary.NativeEndian.Uint32(value))
	case len(value) > 0 && o.level == ipv4Level:
		v = int32(value[0])
	default:
		return syscall.EINVAL
	}
	switch {
	case o == option{ipv6Level, syscall.IPV6_V6ONLY} && s.local.IsValid():
		return syscall.EINVAL
	case spec.isFlag:
		v = boolToInt(v != 0)
	case v < spec.min || v > spec.max:
		return syscall.EINVAL
	}
	if spec.set == nil {
		if s.options.stored == nil {
			s.options.stored = map[option]int32{}
		}
		s.options.stored[o] = v
		return nil
	}
	spec.set(s, v)
	isTimer := o.level == tcpLevel || o == option{socketLevel, syscall.SO_KEEPALIVE}
	if s.stream != nil {
		s.stream.touch()
	}
	if s.stream != nil && isTimer {
		s.stream.applyOptions()
	}
	return nil
}

func (p *process) getOption(s *socket, o option) ([]byte, error) {
	if !s.hasLevel(o.level) {
		if s.family == familyIPv6 {
			return nil, syscall.ENOPROTOOPT
		}
		return nil, syscall.EOPNOTSUPP
	}
	switch o {
	case option{socketLevel, syscall.SO_LINGER}:
		seconds := int32(s.options.linger / time.Second)
		return appendStruct(nil, syscall.Linger{Onoff: boolToInt(s.options.lingers), Linger: seconds}), nil
	case option{socketLevel, syscall.SO_RCVTIMEO}:
		return appendStruct(nil, syscall.NsecToTimeval(int64(s.options.receiveTimeout))), nil
	case option{socketLevel, syscall.SO_SNDTIMEO}:
		return appendStruct(nil, syscall.NsecToTimeval(int64(s.options.sendTimeout))), nil
	case option{socketLevel, syscall.SO_PEERCRED}:
		if s.peer == nil {
			return appendStruct(nil, syscall.Ucred{Uid: math.MaxUint32, Gid: math.MaxUint32}), nil
		}
		return appendStruct(nil, syscall.Ucred{Pid: int32(p.pid)}), nil
	case option{tcpLevel, syscall.TCP_CONGESTION}:
		name := make([]byte, 16)
		copy(name, cmp.Or(s.options.congestion, "cubic"))
		return name, nil
	case option{tcpLevel, syscall.TCP_INFO}:
		return appendStruct(nil, s.tcpInfo()), nil
	}
	spec, known := intOptions[o]
	if !known {
		return nil, syscall.ENOPROTOOPT
	}
	v, stored := s.options.stored[o]
	if spec.get != nil {
		v = spec.get(s)
	} else if !stored {
		v = spec.initial
	}
	return binary.NativeEndian.AppendUint32(nil, uint32(v)), nil
}

// tcpInfo reports the connection's state and its unacknowledged segments.
func (s *socket) tcpInfo() syscall.TCPInfo {
	const established, synSent, finWait2, closed, closeWait, listening = 1, 2, 5, 7, 8, 10
	c := s.stream
	switch {
	case s.listening:
		return syscall.TCPInfo{State: listening, Unacked: uint32(len(s.backlog)), Sacked: uint32(s.maxBacklog)}
	case c == nil, c.err != nil, c.sentFin && c.eof:
		return syscall.TCPInfo{State: closed}
	}
	info := syscall.TCPInfo{State: established, Unacked: uint32(len(c.unacked)), Snd_mss: maxSegment, Rcv_mss: maxSegment}
	info.Rto = uint32(max(c.rto, minRTO).Microseconds())
	switch {
	case c.connecting:
		info.State = synSent
	case c.sentFin:
		info.State = finWait2
	case c.eof:
		info.State = closeWait
	}
	return info
}
