package spans

import (
	"bytes"
	"cmp"
	"strings"
)

// attribute is something that a span or a resource may say under one of several keys.
type attribute uint8

const (
	attrService attribute = iota
	attrNamespace
	attrEnvironment
	attrInstance
	attrKind
	attrError
	attrStatus
	attrHTTPStatus
	attrRPCStatus
	attrRPCSystem
	attrRPCMethod
	attrMethod
	attrRoute
	attrURL
	attrPeer
	attrPeerNamespace
	attrHost // the server as the client names it
	attrPort
	attrNode // the machine that the connection reached
	attrNodePort
	attrConnection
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
	attrService:       {"service.name"},
	attrNamespace:     {"service.namespace", "k8s.namespace.name"},
	attrEnvironment:   {"deployment.environment.name", "deployment.environment"},
	attrInstance:      {"service.instance.id", "k8s.pod.name", "container.id", "host.name", "hostname", "node_id", "ip"},
	attrKind:          {"span.kind"},
	attrError:         {"error"},
	attrStatus:        {"otel.status_code", "status.code"},
	attrHTTPStatus:    {"http.response.status_code", "http.status_code"},
	attrRPCStatus:     {"rpc.status_code", "rpc.response.status_code", "rpc.grpc.status_code", "rpc.connect_rpc.error_code", "grpc.status_code", "grpc.status", "grpc.code"},
	attrRPCSystem:     {"rpc.system.name", "rpc.system"},
	attrRPCMethod:     {"rpc.method"},
	attrMethod:        {"http.request.method", "http.method"},
	attrRoute:         {"http.route"},
	attrURL:           {"url.full", "http.url", "url.path", "http.target", "http.path"},
	attrPeer:          {"service.peer.name", "peer.service"},
	attrPeerNamespace: {"service.peer.namespace"},
	attrHost:          {"server.address", "net.peer.name", "peer.hostname", "http.host"},
	attrNode:          {"network.peer.address", "net.sock.peer.addr", "net.peer.ip", "peer.address", "peer.ipv4"},
	attrPort:          {"server.port", "net.peer.port", "peer.port"},
	attrNodePort:      {"network.peer.port", "net.sock.peer.port"},
	attrConnection:    {"db.connection_string"},
	attrDatabase:      {"db.system.name", "db.system", "db.type"},
	attrSchema:        {"db.namespace", "db.name", "db.instance", "db.elasticsearch.cluster.name"},
	attrQuery:         {"db.query.text", "db.statement", "sql.query", "cassandra.query"},
	attrBroker:        {"messaging.system"},
	attrQueue:         {"messaging.destination.name", "messaging.destination", "messaging.source.name", "message_bus.destination", "kafka.topic", "rabbit.queue", "jms.queue", "jms.topic", "channel"},
	attrRPC:           {"rpc.service"},
	attrComponent:     {"component"},
	attrSampler:       {"sampler.type"},
	attrSamplerParam:  {"sampler.param"},
	attrTraceState:    {"w3c.tracestate"},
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
	links  []Ref // the spans that a span links to, which Zipkin holds among its tags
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
			if bytes.HasPrefix(key, []byte(zipkinLinkTag)) {
				a.links = append(a.links, zipkinLink(s.text()))
				return true
			}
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
