package spans

import (
	"cmp"
	"net"
	"strconv"
	"strings"
)

// attribute is something that a span or a resource may say under one of several keys.
type attribute uint8

const (
	attrService attribute = iota
	attrInstance
	attrKind
	attrError
	attrStatus
	attrHTTPStatus
	attrMethod
	attrRoute
	attrURL
	attrPeer
	attrHost
	attrPort
	attrDatabase
	attrSchema
	attrQuery
	attrBroker
	attrQueue
	attrRPC
	attrComponent
	attrSampler
	attrSamplerParam
	attrTraceState
	attributeCount
)

// keys lists the keys of each attribute, the preferred one first. They come from the current and earlier OpenTelemetry
// semantic conventions, from OpenTracing, and from Zipkin's Brave.
var keys = [attributeCount][]string{
	attrService:      {"service.name"},
	attrInstance:     {"service.instance.id", "k8s.pod.name", "container.id", "host.name", "hostname", "node_id", "ip"},
	attrKind:         {"span.kind"},
	attrError:        {"error"},
	attrStatus:       {"otel.status_code", "status.code"},
	attrHTTPStatus:   {"http.response.status_code", "http.status_code"},
	attrMethod:       {"http.request.method", "http.method"},
	attrRoute:        {"http.route"},
	attrURL:          {"url.full", "http.url", "url.path", "http.target", "http.path"},
	attrPeer:         {"service.peer.name", "peer.service"},
	attrHost:         {"server.address", "net.peer.name", "peer.hostname", "http.host", "network.peer.address", "net.sock.peer.addr", "net.peer.ip", "peer.address", "peer.ipv4"},
	attrPort:         {"server.port", "net.peer.port", "network.peer.port", "net.sock.peer.port", "peer.port"},
	attrDatabase:     {"db.system.name", "db.system", "db.type"},
	attrSchema:       {"db.namespace", "db.name", "db.instance"},
	attrQuery:        {"db.query.text", "db.statement", "sql.query", "cassandra.query"},
	attrBroker:       {"messaging.system"},
	attrQueue:        {"messaging.destination.name", "messaging.destination", "messaging.source.name", "message_bus.destination", "kafka.topic", "rabbit.queue", "jms.queue", "jms.topic", "channel"},
	attrRPC:          {"rpc.service"},
	attrComponent:    {"component"},
	attrSampler:      {"sampler.type"},
	attrSamplerParam: {"sampler.param"},
	attrTraceState:   {"w3c.tracestate"},
}

// slot says where the value of a key belongs. A higher rank is preferred, and the zero slot ignores the value.
type slot struct {
	attribute attribute
	rank      uint8
}

var slots = func() map[string]slot {
	m := map[string]slot{}
	for a, list := range keys {
		for i, key := range list {
			m[key] = slot{attribute(a), uint8(len(list) - i)}
		}
	}
	return m
}()

// attributes holds the attributes of a span or a resource.
type attributes struct {
	values [attributeCount]string
	ranks  [attributeCount]uint8
}

func (a *attributes) set(at slot, value string) {
	if at.rank > a.ranks[at.attribute] {
		a.values[at.attribute], a.ranks[at.attribute] = strings.TrimSpace(value), at.rank
	}
}

// attributes reads a list of keys and values (OTLP, Jaeger), or an object (Zipkin).
func (s *scanner) attributes(a *attributes) {
	if s.peek() == '{' {
		s.object(func(key []byte) bool {
			at := slots[string(key)]
			if at.rank > 0 {
				a.set(at, s.value())
			}
			return at.rank > 0
		})
		return
	}
	s.array(func() {
		var at slot
		value, wanted := "", true
		s.object(func(key []byte) bool {
			switch string(key) {
			case "key", "Key":
				at = slots[string(s.scalar())]
				wanted = at.rank > 0
				return true
			case "value", "Value", "vStr", "vBool", "vInt64", "vFloat64":
				if wanted {
					value = s.value()
				}
				return wanted
			}
			return false
		})
		a.set(at, value)
	})
}

// value reads a scalar, which may be wrapped in objects such as {"stringValue": ...}.
func (s *scanner) value() (text string) {
	if s.peek() != '{' {
		return s.text()
	}
	s.object(func(key []byte) bool {
		if strings.EqualFold(string(key), "type") {
			return false
		}
		text = cmp.Or(s.value(), text)
		return true
	})
	return text
}

// kindOf reads a kind as any of the formats writes it: 2, SPAN_KIND_SERVER, SpanKind.SERVER, SERVER or server.
// It returns 0 for an unspecified kind.
func kindOf(text string) Kind {
	switch strings.ToLower(text[strings.LastIndexAny(text, "_.")+1:]) {
	case "1", "internal":
		return Internal
	case "2", "server":
		return Server
	case "3", "client":
		return Client
	case "4", "producer":
		return Producer
	case "5", "consumer":
		return Consumer
	}
	return 0
}

// isError reports whether an OTLP status code, as a number or a name, is the one for errors.
func isError(code string) bool {
	return code == "2" || strings.HasSuffix(strings.ToLower(code), "error")
}

// failed reports whether a span failed, given whether its status says so.
func (a *attributes) failed(status bool) bool {
	if text := a.values[attrHTTPStatus]; text != "" {
		if code, _ := strconv.Atoi(text); code >= 400 {
			return code >= 500
		}
	}
	tagged := a.ranks[attrError] > 0 && !strings.EqualFold(a.values[attrError], "false") // Zipkin's tag may be empty
	return status || tagged || isError(a.values[attrStatus])
}

// operation names what a span does, so that requests of one type share a name.
func (a *attributes) operation(name string) string {
	method, route := strings.ToUpper(a.values[attrMethod]), a.values[attrRoute]
	_, path := splitURL(a.values[attrURL])
	bare := strings.TrimPrefix(strings.ToUpper(name), "HTTP ")
	switch {
	case strings.Trim(route, "/*") != "":
		return strings.TrimSpace(method + " " + route)
	case path != "" && (bare == method || bare == "" || a.proxy()):
		return strings.TrimSpace(method + " " + withoutIDs(path))
	}
	return withoutIDs(name)
}

// proxy reports whether Envoy recorded the span. Its span names, such as "ingress", say little about the request.
func (a *attributes) proxy() bool { return a.values[attrComponent] == "proxy" }

// peer names the database, service or host that a client span calls.
func (a *attributes) peer() (string, Flags) {
	host, _ := splitURL(a.values[attrURL])
	host, port := cmp.Or(a.values[attrHost], host), a.values[attrPort]
	if h, p, err := net.SplitHostPort(host); err == nil {
		host, port = h, p
	}
	named := host != "" && host != "localhost" && net.ParseIP(host) == nil
	if a.values[attrDatabase] != "" || a.ranks[attrQuery] > 0 {
		system := cmp.Or(a.values[attrDatabase], "database")
		if schema := a.values[attrSchema]; strings.Trim(schema, "0123456789") != "" { // Redis numbers its databases
			system += "-" + schema
		} else if named && host != system {
			system += "-" + strings.TrimPrefix(host, system+"-")
		}
		return cmp.Or(a.values[attrPeer], system), Database
	}
	if !named && host != "" && port != "" {
		host = net.JoinHostPort(host, port)
	}
	if rpc := a.values[attrRPC]; !named && rpc != "" { // shop.CartService usually runs as cartservice
		host = strings.ToLower(rpc[strings.LastIndexByte(rpc, '.')+1:])
	}
	return cmp.Or(a.values[attrPeer], host), 0
}

// queue names the destination of a producer or consumer span.
func (a *attributes) queue() (string, Flags) {
	if name := a.values[attrQueue]; name != "" && name != "<default>" { // RabbitMQ's default exchange
		return withoutIDs(name), 0
	}
	return cmp.Or(a.values[attrBroker], a.values[attrPeer]), Broker
}
