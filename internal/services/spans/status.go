package spans

import (
	"slices"
	"strconv"
	"strings"
)

// grpcCodes lists gRPC's status codes by number, in lower case and without underscores.
var grpcCodes = []string{
	"ok", "cancelled", "unknown", "invalidargument", "deadlineexceeded", "notfound", "alreadyexists",
	"permissiondenied", "resourceexhausted", "failedprecondition", "aborted", "outofrange", "unimplemented",
	"internal", "unavailable", "dataloss", "unauthenticated",
}

// grpcServerErrors lists the codes that OpenTelemetry's conventions count as errors of a server. The other codes
// correspond to HTTP's 4xx.
var grpcServerErrors = []string{"unknown", "deadlineexceeded", "unimplemented", "internal", "unavailable", "dataloss"}

// grpcCode returns a span's gRPC or Connect status as it is spelled in grpcCodes, or "" if it has none.
func (a *attributes) grpcCode() string {
	text := a.values[attrRPCStatus]
	if text == "" {
		return ""
	}
	if n, err := strconv.Atoi(text); err == nil {
		system := a.values[attrRPCSystem] // the numbers of JSON-RPC, for example, have other meanings
		if n < 0 || n >= len(grpcCodes) || system != "" && system != "grpc" {
			return ""
		}
		return grpcCodes[n]
	}
	name := strings.ToLower(text[strings.LastIndexByte(text, '.')+1:]) // Python writes StatusCode.NOT_FOUND
	name = strings.ReplaceAll(name, "_", "")
	if name == "canceled" {
		return "cancelled"
	}
	if slices.Contains(grpcCodes, name) {
		return name
	}
	return ""
}

// isError reports whether an OTLP status code, as a number or a name, is the one for errors.
func isError(code string) bool {
	return code == "2" || strings.HasSuffix(strings.ToLower(code), "error")
}

// failed reports whether a span failed, given whether its status says so. Tracers mark a client span as an error for
// any response but success. A response that blames the caller is no failure of the service.
func (a *attributes) failed(status bool) bool {
	if code := a.grpcCode(); code != "" && code != "ok" {
		return slices.Contains(grpcServerErrors, code)
	}
	if text := a.values[attrHTTPStatus]; text != "" {
		if code, _ := strconv.Atoi(text); code >= 400 {
			return code >= 500
		}
	}
	tagged := a.ranks[attrError] > 0 && !strings.EqualFold(a.values[attrError], "false") // Zipkin's tag may be empty
	return status || tagged || isError(a.values[attrStatus])
}

// hasErrorCode reports whether a span's gRPC or HTTP status is an error of either side.
func (a *attributes) hasErrorCode() bool {
	if code := a.grpcCode(); code != "" && code != "ok" {
		return true
	}
	text := a.values[attrHTTPStatus]
	return len(text) == 3 && text >= "400"
}
