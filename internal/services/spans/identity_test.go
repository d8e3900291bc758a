package spans

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// tagged reads one Zipkin span of the service web for each list of tags.
func tagged(t *testing.T, kind string, tags ...string) *Set {
	t.Helper()
	var text strings.Builder
	for i, list := range tags {
		fmt.Fprintf(&text, `{"traceId":"1","id":"%d","kind":%q,"localEndpoint":{"serviceName":"web"},"tags":{%s}}`, i+1, kind, list)
	}
	s, err := read(text.String())
	require.NoError(t, err)
	return s
}

func TestPeersAreToldApartByTheConventions(t *testing.T) {
	const pg = `"db.system.name":"postgresql","db.namespace":"shop",`
	for name, c := range map[string]struct{ a, b, want string }{
		"two servers": {pg + `"server.address":"a"`, pg + `"server.address":"b"`, "postgresql-shop@a postgresql-shop@b"},
		"two ports":   {pg + `"server.address":"a"`, pg + `"server.address":"a","server.port":5433`, "postgresql-shop postgresql-shop:5433"},
		"the default port, and older attributes": {pg + `"server.address":"a"`,
			`"db.system":"postgres","db.name":"shop","net.peer.name":"A","net.peer.port":5432`, "postgres-shop postgres-shop"},
		"connection strings": {pg + `"db.connection_string":"postgresql://u@a:5432/shop"`, pg + `"db.connection_string":"postgresql://b"`,
			"postgresql-shop@a postgresql-shop@b"},
		"IP addresses": {`"db.system":"redis","server.address":"10.0.0.1"`, `"db.system":"redis","server.address":"10.0.0.2"`,
			"redis@10.0.0.1 redis@10.0.0.2"},
		"nodes of one cluster":         {pg + `"network.peer.address":"10.0.0.1"`, pg + `"network.peer.address":"10.0.0.2"`, "postgresql-shop postgresql-shop"},
		"a span without the namespace": {pg + `"server.address":"a"`, `"db.system":"postgresql","server.address":"a"`, "postgresql-shop postgresql-shop"},
		"a peer name that is only the system": {pg + `"peer.service":"postgresql","server.address":"a"`, pg + `"peer.service":"postgresql","server.address":"b"`,
			"postgresql@a postgresql@b"},
		"a peer name":         {pg + `"peer.service":"db","server.address":"a"`, pg + `"peer.service":"db","server.address":"b"`, "db db"},
		"two ports of a host": {`"url.full":"https://x.example/"`, `"url.full":"http://x.example:9000/"`, "x.example x.example:9000"},
		"the port of HTTPS":   {`"url.full":"https://x.example/"`, `"server.address":"x.example","server.port":443`, "x.example x.example"},
	} {
		s := tagged(t, "CLIENT", c.a, c.b)
		s.Identify()
		require.Equal(t, c.want, s.Text(s.Spans[0].Peer)+" "+s.Text(s.Spans[1].Peer), name)
	}
}

func TestServicesAreToldApartByTheirNamespace(t *testing.T) {
	for format, text := range map[string]string{
		"OTLP":   strings.Replace(otlp, `"host.name"`, `"service.namespace"`, 1),
		"Jaeger": strings.Replace(jaegerOne, `"hostname"`, `"service.namespace"`, 1),
		"Zipkin": strings.ReplaceAll(zipkin, `"tags":{`, `"tags":{"service.namespace":"h1",`),
		"Python": strings.ReplaceAll(pythonConsole, `"host.name"`, `"service.namespace"`),
	} {
		s, err := read(text + "\n" + strings.ReplaceAll(text, "h1", "h2"))
		require.NoError(t, err)
		require.Contains(t, s.Identify()[0], "h1/web, h2/web", format)
		require.Equal(t, "h2/web", s.Text(s.Spans[3].Service), format)

		s, err = read(text)
		require.NoError(t, err)
		require.Empty(t, s.Identify())
		require.Equal(t, "web", s.Text(s.Spans[0].Service), "a name is qualified only if it is ambiguous")
	}
}

func TestOnlyTheServersFaultsAreGRPCErrors(t *testing.T) {
	for tags, want := range map[string]bool{
		`"error":"","rpc.grpc.status_code":5`:                     false,
		`"error":"","rpc.status_code":"INVALID_ARGUMENT"`:         false,
		`"error":"","grpc.status_code":"Canceled"`:                false,
		`"error":"","rpc.connect_rpc.error_code":"not_found"`:     false,
		`"http.status_code":200,"rpc.grpc.status_code":14`:        true,
		`"rpc.response.status_code":"DEADLINE_EXCEEDED"`:          true,
		`"error":"","rpc.system":"jsonrpc","rpc.status_code":"5"`: true,
	} {
		require.Equal(t, want, tagged(t, "CLIENT", tags).Spans[0].Is(Failed), tags)
	}
}

func TestLinksInEveryFormat(t *testing.T) {
	for _, text := range []string{
		`{"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"a","spanId":"1","links":[{"traceId":"b","spanId":"2"},{"traceId":"c","spanId":"3"}]}]}]}]}`,
		`{"spans":[{"traceID":"a","spanID":"1","references":[{"refType":"FOLLOWS_FROM","traceID":"c","spanID":"3"},{"refType":"CHILD_OF","traceID":"b","spanID":"2"}]}]}`,
		`[{"traceId":"a","id":"1","tags":{"otlp.link.0":"b|2||{}|0","otlp.link.1":"c|3||{}|0"}}]`,
		`{"SpanContext":{"TraceID":"a","SpanID":"1"},"Links":[{"SpanContext":{"TraceID":"b","SpanID":"2"}},{"SpanContext":{"TraceID":"c","SpanID":"3"}}]}`,
		`{"context":{"trace_id":"0xa","span_id":"0x1"},"links":[{"context":{"trace_id":"0xb","span_id":"0x2"}},{"context":{"trace_id":"0xc","span_id":"0x3"}}]}`,
	} {
		s, err := read(text)
		require.NoError(t, err)
		from := Ref{TraceID{0, 0xa}, 1}
		require.Equal(t, []Link{{from, Ref{TraceID{0, 0xb}, 2}}, {from, Ref{TraceID{0, 0xc}, 3}}}, s.Links, text)
	}
}
