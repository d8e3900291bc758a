package spans

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/iotest"
	"time"
	"unsafe"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/mutants"
)

// Each export holds the same two spans: web serves GET /users/{id} for 9 ms, and calls PostgreSQL, which fails.
const (
	otlpSpans = `[{"traceId":"0000000000000000000000000000abcd","spanId":"0000000000000001","parentSpanId":"","name":"GET","kind":2,
		"startTimeUnixNano":"1700000000000000000","endTimeUnixNano":"1700000000009000000","status":{},
		"attributes":[{"key":"http.request.method","value":{"stringValue":"GET"}},{"value":{"stringValue":"/users/17"},"key":"url.path"}]},
		{"traceId":"0000000000000000000000000000ABCD","spanId":"0000000000000002","parentSpanId":"0000000000000001","name":"SELECT","kind":3,
		"startTimeUnixNano":1700000000001000000,"endTimeUnixNano":1700000000005000000,"status":{"code":2},
		"attributes":[{"key":"db.system.name","value":{"stringValue":"postgresql"}}],"events":[{"name":"x"}]}]`
	otlpResource = `"resource":{"attributes":[{"key":"host.name","value":{"stringValue":"h1"}},{"key":"service.name","value":{"stringValue":"web"}}]}`
	otlp         = `{"resourceSpans":[{` + otlpResource + `,"scopeSpans":[{"scope":{"name":"x"},"spans":` + otlpSpans + `}]}]}`
	tempoSpans   = `[{"instrumentationLibrarySpans":[{"spans":[
		{"traceId":"AAAAAAAAAAAAAAAAAACrzQ==","spanId":"AAAAAAAAAAE=","name":"GET /users/17?x=1","kind":"SPAN_KIND_SERVER",
		"startTimeUnixNano":"1700000000000000000","endTimeUnixNano":"1700000000009000000"},
		{"traceId":"AAAAAAAAAAAAAAAAAACrzQ==","spanId":"AAAAAAAAAAI=","parentSpanId":"AAAAAAAAAAE=","name":"SELECT","kind":"SPAN_KIND_CLIENT",
		"startTimeUnixNano":"1700000000001000000","endTimeUnixNano":"1700000000005000000","status":{"code":"STATUS_CODE_ERROR"},
		"attributes":[{"key":"db.system","value":{"stringValue":"postgresql"}}]}]}],` + otlpResource + `}]`
	jaegerOne = `{"traceID":"abcd","spans":[
		{"traceID":"abcd","spanID":"1","operationName":"handler","references":null,"startTime":1700000000000000,"duration":9000,"processID":"p1",
		"tags":[{"key":"span.kind","type":"string","value":"server"},{"key":"http.method","value":"GET"},{"key":"http.route","value":"/users/{id}"},
		{"key":"error","type":"bool","value":true},{"key":"http.status_code","type":"int64","value":404}]},
		{"traceID":"abcd","spanID":"2","operationName":"SELECT","references":[{"refType":"CHILD_OF","traceID":"abcd","spanID":"1"}],
		"startTime":1700000000001000,"duration":4000,"processID":"p1","tags":[{"key":"db.type","value":"postgresql"},{"key":"span.kind","value":"client"},{"key":"error","value":true}]}],
		"processes":{"p1":{"serviceName":"web","tags":[{"key":"hostname","value":"h1"}]}},"warnings":null}`
	zipkin = `[{"traceId":"000000000000abcd","id":"0000000000000001","kind":"SERVER","name":"get","timestamp":1700000000000000,"duration":9000,
		"localEndpoint":{"serviceName":"web","ipv4":"h1"},"tags":{"http.method":"GET","http.path":"/users/17"}},
		{"traceId":"000000000000abcd","id":"0000000000000002","parentId":"0000000000000001","kind":"CLIENT","name":"SELECT","timestamp":1700000000001000,"duration":4000,
		"localEndpoint":{"serviceName":"web","ipv4":"h1"},"remoteEndpoint":{"serviceName":"postgresql"},"tags":{"error":"","sql.query":"SELECT 1"}}]`
	goResource = `"Resource":[{"Key":"service.name","Value":{"Type":"STRING","Value":"web"}},{"Key":"host.name","Value":{"Type":"STRING","Value":"h1"}}]`
	goConsole  = `{"Name":"GET /users/17","SpanContext":{"TraceID":"0000000000000000000000000000abcd","SpanID":"0000000000000001"},"Parent":{"SpanID":"0000000000000000"},
		"SpanKind":2,"StartTime":"2023-11-14T22:13:20Z","EndTime":"2023-11-14T23:13:20.009+01:00","Attributes":null,"Status":{"Code":"Unset"},` + goResource + `}
		{"Name":"SELECT","SpanContext":{"TraceID":"0000000000000000000000000000abcd","SpanID":"0000000000000002"},"Parent":{"SpanID":"0000000000000001"},
		"SpanKind":3,"StartTime":"2023-11-14T22:13:20.001Z","EndTime":"2023-11-14T22:13:20.005Z","Status":{"Code":"Error"},
		"Attributes":[{"Key":"db.system","Value":{"Type":"STRING","Value":"postgresql"}}],` + goResource + `}`
	pythonResource = `"resource":{"attributes":{"service.name":"web","host.name":"h1"}}`
	pythonConsole  = `{"name":"GET /users/17","context":{"trace_id":"0x0000000000000000000000000000abcd","span_id":"0x0000000000000001"},"kind":"SpanKind.SERVER",
		"parent_id":null,"start_time":"2023-11-14T22:13:20.000000Z","end_time":"2023-11-14T22:13:20.009000Z",` + pythonResource + `}
		{"name":"SELECT","context":{"trace_id":"0x0000000000000000000000000000abcd","span_id":"0x0000000000000002"},"kind":"SpanKind.CLIENT","parent_id":"0x0000000000000001",
		"start_time":"2023-11-14T22:13:20.001000Z","end_time":"2023-11-14T22:13:20.005000Z","status":{"status_code":"ERROR"},"attributes":{"db.system":"postgresql"},` + pythonResource + `}`
)

var exports = map[string]string{
	"OTLP": otlp, "Tempo": `{"batches":` + tempoSpans + `}`, "Tempo v2": `{"trace":{"resourceSpans":` + tempoSpans + `},"metrics":{}}`,
	"Jaeger v3": `{"result":` + otlp + `}`, "Jaeger": `{"data":[` + jaegerOne + `],"errors":null}`, "bare Jaeger trace": jaegerOne,
	"Jaeger traces": "[" + jaegerOne + "]", "Zipkin": zipkin, "Zipkin traces": "[" + zipkin + "]", "Go": goConsole, "Python": pythonConsole,
}

func read(text string) (*Set, error) {
	var s Set
	return &s, s.Read("t.json", strings.NewReader(text))
}

func requireTheTwoSpans(t *testing.T, s *Set) {
	t.Helper()
	s.Identify()
	s.Spans[0].Flags &^= Refused // only the Jaeger export has a 404
	const start = 1700000000 * int64(time.Second)
	web, host := s.Intern("web"), s.Intern("h1")
	require.Equal(t, []Span{
		{Trace: TraceID{0, 0xabcd}, ID: 1, Start: start, Duration: 9 * time.Millisecond, Service: web, Instance: host, Name: s.Intern("GET /users/{id}"), Kind: Server},
		{Trace: TraceID{0, 0xabcd}, ID: 2, Parent: 1, Start: start + 1e6, Duration: 4 * time.Millisecond, Service: web, Instance: host,
			Name: s.Intern("SELECT"), Peer: s.Intern("postgresql"), Kind: Client, Flags: Failed | Database},
	}, s.Spans)
}

func gzipped(text string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, _ = z.Write([]byte(text))
	_ = z.Close()
	return b.String()
}

func TestEveryFormatAndEncodingGivesTheSameSpans(t *testing.T) {
	utf16 := func(order unicode.Endianness, mark unicode.BOMPolicy) func(string) string {
		return func(text string) string {
			text, _ = unicode.UTF16(order, mark).NewEncoder().String(text)
			return text
		}
	}
	for format, text := range exports {
		for encoding, encode := range map[string]func(string) string{
			"plain": func(s string) string { return s }, "gzip": gzipped,
			"BOM and CRLF": func(s string) string { return "\ufeff" + strings.ReplaceAll(s, "\n", "\r\n") + "\r\n" },
			"UTF-16LE":     utf16(unicode.LittleEndian, unicode.UseBOM), "UTF-16BE": utf16(unicode.BigEndian, unicode.UseBOM),
		} {
			t.Run(format+"/"+encoding, func(t *testing.T) {
				var s Set
				require.NoError(t, s.Read("t", iotest.OneByteReader(strings.NewReader(encode(text)))))
				requireTheTwoSpans(t, &s)
			})
		}
	}
}

func TestReferences(t *testing.T) {
	s, err := read(`{"spans":[{"traceID":"a","spanID":"2","references":[{"refType":"FOLLOWS_FROM","traceID":"a","spanID":"1"}]},
		{"traceID":"a","spanID":"3","references":[{"refType":"FOLLOWS_FROM","traceID":"b","spanID":"7"},{"refType":"CHILD_OF","traceID":"a","spanID":"2"}]}]}
		{"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"c","spanId":"4","links":[{"traceId":"a","spanId":"3"}]}]}]}]}`)
	require.NoError(t, err)
	require.Equal(t, []uint64{1, 2, 0}, []uint64{s.Spans[0].Parent, s.Spans[1].Parent, s.Spans[2].Parent})
	require.True(t, s.Spans[0].Is(Follows) && !s.Spans[1].Is(Follows))
	require.Equal(t, []Link{{Ref{TraceID{0, 0xa}, 3}, Ref{TraceID{0, 0xb}, 7}}, {Ref{TraceID{0, 0xc}, 4}, Ref{TraceID{0, 0xa}, 3}}}, s.Links)
}

func TestSampling(t *testing.T) {
	jaeger := func(tags string) string { return `{"spans":[{"traceID":"a","spanID":"1","tags":[` + tags + `]}]}` }
	sampler := func(name, param string) string {
		return `{"key":"sampler.type","value":"` + name + `"},{"key":"sampler.param","value":` + param + `}`
	}
	otlp := func(state string) string {
		return `{"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"a","spanId":"1","traceState":"` + state + `"}]}]}]}`
	}
	for text, weight := range map[string]float32{
		jaeger(""): 0, jaeger(sampler("const", "true")): 1, jaeger(sampler("probabilistic", "1e-3")): 1000,
		jaeger(sampler("probabilistic", "0")): 0, jaeger(sampler("probabilistic", `"NaN"`)): 0, jaeger(sampler("ratelimiting", "0.5")): 0,
		jaeger(sampler("const", "true") + `,{"key":"w3c.tracestate","value":"ot=th:8"}`): 2,
		otlp("ot=th:0"): 1, otlp("a=b, ot=rv:00000000000001;th:c"): 4, otlp("ot=th:e6666666666666"): 10, otlp("ot=p:3;r:9"): 8,
		otlp("ot=p:63"): 0, otlp("ot=th:"): 0, otlp("ot=th:c00000000000000"): 0, otlp("not=th:8"): 0,
		`{"SpanContext":{"TraceID":"a","SpanID":"1","TraceState":"ot=th:f"}}`: 16,
	} {
		s, err := read(text)
		require.NoError(t, err)
		require.Equal(t, weight, s.Spans[0].Weight, text)
		require.Equal(t, strings.Contains(text, "ratelimiting"), s.Spans[0].Is(RateLimited), text)
	}
}

func TestACutLastLineIsSkipped(t *testing.T) {
	for cut := 1; cut < len(otlp); cut += 7 {
		s, err := read(otlp + "\n" + otlp[:cut])
		require.NoError(t, err, cut)
		requireTheTwoSpans(t, s)
		require.Equal(t, Skips{{1, "line", "cut off at the end of a file"}}, s.Skipped)
	}
}

func TestErrors(t *testing.T) {
	line := strings.ReplaceAll(otlp, "\n", "") + "\n"
	for text, want := range map[string]string{
		"":                                 "t.json: the file has no spans, want traces as OTLP JSON",
		`{"data":[],"total":0}`:            "has no spans",
		line + "{oops}\n{oops}\n":          "t.json:2: invalid JSON",
		otlp[:200]:                         "ends in the middle",
		gzipped(otlp)[:150]:                "ends in the middle",
		"\n\x85\x01\n\x1c\n\x1a\n\x0cserv": "protobuf",
		"\x00\x00\x01\x07\n\x85\x01\n\x1c": "protobuf",
		`{"resourceMetrics":[]}`:           "metrics or logs",
		`{"resourceLogs":[]}`:              "metrics or logs",
		"<!doctype html>":                  "HTML",
		"PK\x03\x04":                       "zip archive",
		"time,rps\n":                       "not JSON",
		`{"traces":[{"traceID":"1","rootServiceName":"a"}]}`:                                    "Tempo search",
		`[{"traceId":"1","id":"1","binaryAnnotations":[]}]`:                                     "Zipkin v1",
		`[{"annotations":[{"value":"sr","endpoint":{}}],"traceId":"1","id":"1"}]`:               "Zipkin v1",
		strings.Repeat("[", MaxNesting+1):                                                       "nested more than 100 levels",
		`{"x":` + strings.Repeat(`{"y":`, MaxNesting) + "1" + strings.Repeat("}", MaxNesting+1): "nested more than 100 levels",
	} {
		s, err := read(text)
		require.ErrorContains(t, err, want)
		require.Empty(t, s.Spans)
	}
}

// endless repeats a text, and counts the bytes that were read.
type endless struct {
	text string
	read int
}

func (e *endless) Read(p []byte) (int, error) {
	n := copy(p, e.text[e.read%len(e.text):])
	e.read += n
	return n, nil
}

func TestEndlessInputIsRefused(t *testing.T) {
	for prefix, filler := range map[string]string{`["`: "a", `[`: " "} {
		in := &endless{text: strings.Repeat(filler, 1<<16)}
		require.ErrorContains(t, new(Set).Read("t", io.MultiReader(strings.NewReader(prefix), in)), "longer than 16 MiB")
		require.Less(t, in.read, MaxValue+1<<20)
	}
	nearlyFull := Set{size: MaxBytes - 1000}
	require.ErrorContains(t, nearlyFull.Read("t", &endless{text: "[1,2,3]\n"}), "larger than 8 GiB")
}

func TestTooManySpansAreRefused(t *testing.T) {
	long.Only(t, "reads five million spans")
	require.ErrorContains(t, new(Set).Read("t", &endless{text: strings.Repeat(`{"traceId":"1","id":"1"}`, 1000)}), "more than 5000000 spans")
}

func TestOneLargeDocumentIsStreamed(t *testing.T) {
	const n = 2000
	span := `{"traceId":"1","spanId":"2","attributes":[{"key":"note","value":{"stringValue":"` + strings.Repeat("x", 4000) + `"}}]},`
	in := io.MultiReader(strings.NewReader(`{"batches":[{"scopeSpans":[{"spans":[`), io.LimitReader(&endless{text: span}, int64(n*len(span)-1)), strings.NewReader("]}]}]}"))
	var s Set
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	require.NoError(t, s.Read("t", in))
	runtime.ReadMemStats(&after)
	require.Len(t, s.Spans, n)
	require.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(n*len(span)/4))
	require.LessOrEqual(t, unsafe.Sizeof(Span{}), uintptr(72), "the size that the package comment states")
}

func TestLoad(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		name = filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
		return name
	}
	write("README.md", "[![badge](x)](y)")
	write("package.json", `{"name":"x"}`)
	_, err := Load([]string{dir}, nil)
	require.ErrorContains(t, err, "no file in the folder has spans")

	write("a.json", zipkin)
	write("day 2/b.json.gz", gzipped(otlp))
	write(".git/c.json", otlp)
	s, err := Load([]string{dir, "-"}, strings.NewReader(jaegerOne))
	require.NoError(t, err)
	require.Len(t, s.Spans, 6)
	require.Equal(t, []string{"Zipkin", "OTLP", "Jaeger"}, s.Formats)
	require.Equal(t, Skips{{2, "file", "not an export of traces"}}, s.Skipped)

	broken := write("c.json", "[\n{]")
	_, err = Load([]string{dir, filepath.Join(dir, "none")}, nil)
	require.ErrorContains(t, err, broken+":2: invalid JSON")
	require.ErrorContains(t, err, "want a file or a folder")
}

func TestIDsInNames(t *testing.T) {
	for name, want := range map[string]string{
		"GET /orders/7/items/12?page=2":                   "GET /orders/{id}/items/{id}",
		"/carts/3fa85f64-5717-4562-b3fc-2c963f66afa6":     "/carts/{id}",
		"/products/OLJCESPC7Z":                            "/products/{id}",
		"/users/ann@example.com/profile":                  "/users/{id}/profile",
		"GET /users/bob.smith/orders":                     "GET /users/{id}/orders",
		"POST /api/chat.delete":                           "POST /api/chat.delete",
		"SELECT a FROM t WHERE b='it''s' OR c = 'eve@exa": "SELECT a FROM t WHERE b={id} OR c = {id}",
		"invite eve@example.org":                          "invite {id}",
		"job 81723":                                       "job {id}",
		"/api/v2/oauth2/s3":                               "/api/v2/oauth2/s3",
		"S3.GetObject":                                    "S3.GetObject",
		"grpc.health.v1.Health/Check":                     "grpc.health.v1.Health/Check",
		"SELECT 1":                                        "SELECT 1",
		"productpage.default.svc.cluster.local:9080/api":  "productpage.default.svc.cluster.local:9080/api",
	} {
		require.Equal(t, want, withoutIDs(name))
	}
}

func TestPeers(t *testing.T) {
	for tags, want := range map[string]string{
		`"peer.service":"billing","server.address":"lb"`:   "billing",
		`"db.system":"mysql","db.name":"orders"`:           "mysql-orders",
		`"db.system":"redis","net.peer.name":"redis-cart"`: "redis-cart",
		`"url.full":"https://u:p@api.example.com/v1?k=1"`:  "api.example.com",
		`"server.address":"127.0.0.1","server.port":8081`:  "127.0.0.1:8081",
	} {
		s, err := read(fmt.Sprintf(`[{"traceId":"1","id":"1","kind":"CLIENT","tags":{%s}}]`, tags))
		require.NoError(t, err)
		require.Equal(t, want, s.Text(s.Spans[0].Peer))
	}
}

func FuzzRead(f *testing.F) {
	for _, text := range exports {
		mutants.Add(f, []byte(text))
	}
	mutants.Add(f, []byte(gzipped(zipkin)))
	f.Fuzz(func(t *testing.T, data []byte) {
		s, err := read(string(data))
		require.Equal(t, err != nil, len(s.Spans) == 0)
		for _, span := range s.Spans {
			require.True(t, span.ID != 0 && span.Start >= 0 && span.End() >= span.Start && span.Kind >= Internal && span.Kind <= Consumer, "%+v", span)
		}
	})
}

func TestResponseThatBlamesTheCallerIsRefused(t *testing.T) {
	for status, want := range map[string]Flags{"404": Refused, "503": Failed} {
		s, err := read(strings.Replace(jaegerOne, "404", status, 1))
		require.NoError(t, err)
		require.Equal(t, want, s.Spans[0].Flags)
	}
}
