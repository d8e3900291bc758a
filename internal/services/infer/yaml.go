package infer

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/input/document"
	"lightcone/internal/services/assumed"
	services "lightcone/internal/services/model"
)

// YAML returns the model as a commented scenario.
func (m *Model) YAML() []byte {
	var w yamlWriter
	w.line(0, "", fmt.Sprintf("Imported from %s in %s (%s).", document.Counting(m.Spans, "span"), document.Counting(m.Traces, "trace"), strings.Join(m.Formats, ", ")))
	w.line(0, "", `"time" is a request's own time, without its waits for calls.`)
	w.line(0, "", `The traces do not show what is marked "assumed". Correct each such setting, or delete its words to confirm it.`)
	for _, s := range m.SkippedText() {
		w.line(0, "", "Skipped "+s+".")
	}
	for _, s := range m.Warnings {
		w.line(0, "", s)
	}
	w.line(0, "services:", "")
	for _, s := range m.Services {
		w.service(s)
	}
	w.clients(m)
	w.line(0, "network: {latency: "+FormatTime(m.Latency)+"}", m.latencySource)
	if m.WarmUp > 0 {
		w.line(0, "warm-up: "+FormatTime(m.WarmUp), "")
	}
	w.line(0, "duration: "+FormatTime(m.Duration), "")
	return w.Bytes()
}

type yamlWriter struct{ bytes.Buffer }

// line writes text and a comment, either of which may be empty.
func (w *yamlWriter) line(depth int, text, comment string) {
	if comment != "" {
		text = strings.TrimSpace(text + " # " + printable(comment))
	}
	w.WriteString(strings.Repeat("  ", depth) + text + "\n")
}

func (w *yamlWriter) service(s *Service) {
	var about []string
	if s.Name != s.original {
		about = append(about, strconv.Quote(s.original)+" in the traces")
	}
	consumed := s.role == queue && len(s.Endpoints[0].Steps) > 0
	switch {
	case s.role == queue && !consumed:
		about = append(about, "a queue whose consumers are not in the traces")
	case s.role == external && s.database:
		about = append(about, "a database, seen only in its callers' spans")
	case s.role == external:
		about = append(about, "seen only in its callers' spans")
	}
	if e := s.Endpoints[0]; len(s.Endpoints) == 1 && s.role != queue && e.Name != "unnamed" {
		about = append(about, e.Name+": "+e.sampleSize())
	} else if len(s.Endpoints) == 1 {
		about = append(about, e.sampleSize())
	}
	w.line(1, quoted(s.Name)+":", strings.Join(about, "; "))
	if s.reach != "" {
		w.line(2, "", assumed.Comment(assumed.Independent+" ("+s.reach+")"))
	}
	w.instances(s)
	if s.workersAssumed {
		w.line(2, fmt.Sprint("workers: ", s.Workers), assumed.Comment(assumed.AmpleWorkers))
	} else {
		w.line(2, fmt.Sprint("workers: ", s.Workers), "")
	}
	if consumed {
		w.messages(s)
	}
	if len(s.Endpoints) == 1 {
		w.endpoint(2, s.Endpoints[0])
		return
	}
	w.line(2, "endpoints:", "")
	for _, e := range s.Endpoints {
		if e.Time == "" && e.Errors == 0 && len(e.Steps) == 0 {
			w.line(3, quoted(e.Name)+": {}", e.sampleSize())
			continue
		}
		w.line(3, quoted(e.Name)+":", e.sampleSize())
		w.endpoint(4, e)
	}
}

func (w *yamlWriter) instances(s *Service) {
	var about string
	if s.instancesCounted {
		about = "hosts or instance ids at one time"
	}
	if s.Instances > 1 || len(s.assumed) > 0 {
		w.line(2, fmt.Sprint("instances: ", s.Instances), withMarks(about, s.assumed))
	}
	if s.health > 0 {
		w.line(2, "health: {every: "+s.health.String()+"}", "")
	}
}

func (e *Endpoint) sampleSize() string {
	if e.samples < fewRequests {
		return "only " + document.Counting(e.samples, "request")
	}
	return document.Counting(e.samples, "request")
}

func (w *yamlWriter) messages(s *Service) {
	var keys []string
	if s.visibility > 0 {
		keys = append(keys, "visibility: "+FormatTime(s.visibility))
	}
	comment := "assumed: at-least-once delivery"
	if s.deliveries > 0 {
		keys, comment = append(keys, fmt.Sprint("deliveries: ", s.deliveries)), "assumed: the most deliveries seen are the limit"
	}
	w.line(2, "messages: {"+strings.Join(keys, ", ")+"}", comment)
}

func (w *yamlWriter) endpoint(depth int, e *Endpoint) {
	if e.Time != "" {
		w.line(depth, "time: "+e.Time, "")
	}
	if e.Errors > 0 {
		w.line(depth, "errors: "+decimal(100*e.Errors, 3)+"%", "")
	}
	if len(e.Steps) > 0 {
		w.line(depth, "calls:", "")
	}
	for _, s := range e.Steps {
		inner := depth + 1
		if len(s.Calls) > 1 {
			w.line(inner, map[bool]string{false: "- at-once:", true: "- one-of:"}[s.OneOf], "")
			inner += 2
		}
		for _, c := range s.Calls {
			w.line(inner, "- "+c.text(), c.comment())
		}
	}
}

// address returns the keys that select the endpoint in a call or an entry.
func (e *Endpoint) address() string {
	if len(e.Service.Endpoints) == 1 {
		return "to: " + quoted(e.Service.Name)
	}
	return "to: " + quoted(e.Service.Name) + ", endpoint: " + quoted(e.Name)
}

func (c *Call) text() string {
	keys := []string{c.To.address()}
	add := func(present bool, key string, value any) {
		if present {
			keys = append(keys, fmt.Sprint(key, ": ", value))
		}
	}
	add(c.Probability < 1, "probability", decimal(c.Probability, 3))
	if strings.Contains(c.Times, "(") {
		add(true, "times", strconv.Quote(c.Times))
	} else {
		add(c.Times != "", "times", c.Times)
	}
	add(c.Parallel > 0, "parallel", c.Parallel)
	add(c.Need > 0, "need", c.Need)
	add(c.Merge > 0, "merge", FormatTime(c.Merge))
	add(c.Async, "wait", false)
	add(c.timeout > 0, "timeout", c.timeout)
	add(c.Attempts > 0, "retry", fmt.Sprintf("{policy: fixed, base: %s, attempts: %d}", FormatTime(c.Backoff), c.Attempts))
	add(c.Fallback, "fallback", "partial")
	if len(keys) == 1 && len(c.To.Service.Endpoints) == 1 {
		return quoted(c.To.Service.Name)
	}
	return "{" + strings.Join(keys, ", ") + "}"
}

func (c *Call) comment() string {
	var about string
	if c.Merge > 0 {
		about = "merge: the calls did not all start together"
	}
	return withMarks(about, c.assumed)
}

// withMarks joins a comment and the words of marks, either of which may be empty.
func withMarks(about string, words []string) string {
	if about != "" && len(words) > 0 {
		about += "; "
	}
	return about + assumed.Comment(words...)
}

func (w *yamlWriter) clients(m *Model) {
	w.line(0, "clients:", assumed.Comment(m.clientsAssumed...))
	if m.Timeout > 0 {
		w.line(1, "timeout: "+m.Timeout.String(), "")
	}
	if m.clientRetries > 0 {
		w.line(1, fmt.Sprintf("retry: {policy: fixed, base: 0s, attempts: %d}", m.clientRetries+1), "")
	}
	if e := m.Entries[0].To; len(m.Entries) == 1 && len(e.Service.Endpoints) == 1 {
		w.line(1, e.address(), "")
	} else {
		w.line(1, "entries:", "the weights are numbers of requests")
		scale := min(services.MaxCount/m.entryWeight(), 1)
		for _, entry := range m.Entries {
			w.line(2, fmt.Sprintf("- {%s, weight: %.0f}", entry.To.address(), max(scale*entry.Weight, 1)), "")
		}
	}
	w.line(1, "workload: {loop: open, rate: "+decimal(m.Rate, 9)+"/s}", m.rateSource)
}

// FormatTime formats a duration with three significant digits.
func FormatTime(d time.Duration) string { return formatTime(float64(d)) }

var (
	plainText = regexp.MustCompile(`^[A-Za-z/][\w./]*([ -]+[\w./]+)*$`)
	keyword   = regexp.MustCompile(`(?i)^(y|n|yes|no|on|off|true|false|null|nan|inf)$`)
)

// quoted returns a printable name as a YAML string.
func quoted(name string) string {
	if plainText.MatchString(name) && !keyword.MatchString(name) && !strings.Contains(name, " -") {
		return name
	}
	return strconv.Quote(name)
}
