// Package workload describes the built-in client of a scenario of programs. The client itself is in the folder client. It is
// an ordinary program, which is built and simulated like any other, and gets a [Config] as its argument.
//
// docs/howto/test-a-program.md is the manual.
package workload

import (
	"encoding/base64"
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Config tells one client node what to do. It has either Probes or Servers.
type Config struct {
	Probes []Probe

	Servers    []string // as host:port
	Redis      bool     // the servers speak the Redis protocol, and not HTTP
	TLS        bool     // they do so over TLS
	LeaderOnly bool     // only some of the servers need to serve reads

	Setup    []string // requests, like Put and Get
	Put, Get string   // "METHOD PATH BODY", or a Redis command
	Headers  map[string]string
	Value    Extraction

	// These are regular expressions for a response. An empty one matches nothing.
	Missing, Error, Rejected string

	Index, Clients int // this node's number, from 0, and the number of nodes
	Keys           int
	Think, Timeout time.Duration
	Until          time.Duration // the time of the run at which the faults end, and the final reads begin
	Duration       time.Duration // of the run
	Converge       bool          // the final reads give the servers time to agree, and go on until they do
}

// Extraction says where the value is in the body of a response. Its steps apply in this order, if they are set.
type Extraction struct {
	JSON    string // a path such as kvs.0.value
	Pattern string // a regular expression whose first group is the value
	Base64  bool
}

// Probe asks a node over HTTP until it is ready.
type Probe struct {
	Node   string
	URL    string
	Status int // 0 means any from 200 to 399
}

// StartVariable is the environment variable that holds the time of the run at which the client starts, such as 1.5s.
const StartVariable = "LIGHTCONE_START"

// Key returns the name of a key. The clients write the keys below Config.Keys until the faults end.
func Key(number int) string { return "k" + strconv.Itoa(number) }

// LastKey returns the key that is written after the faults. Writing one of the other keys could hide a loss.
func (c Config) LastKey() string { return Key(c.Keys) }

// AllKeys returns the keys of the final reads, from the oldest to the last key.
func (c Config) AllKeys() (keys []string) {
	for number := range c.Keys + 1 {
		keys = append(keys, Key(number))
	}
	return keys
}

// Responded starts the message of a request that has failed although a server has responded.
const Responded = "the response"

// Fill replaces the placeholders in a request.
func Fill(template, key, value string) string {
	return strings.NewReplacer(
		"{key}", key,
		"{value}", value,
		"{key64}", base64.StdEncoding.EncodeToString([]byte(key)),
		"{value64}", base64.StdEncoding.EncodeToString([]byte(value)),
	).Replace(template)
}

// HTTPRequest matches a request, and has groups for its method, its path and its body.
var HTTPRequest = regexp.MustCompile(`(?s)^([A-Z]+) +(/\S*)\s*(.*)$`)

// redisWord matches the first word of a Redis command, and has groups for a word in double, in single and without quotes.
var redisWord = regexp.MustCompile(`(?s)^(?:"((?:[^"\\]|\\.)*)"|'((?:\\'|[^'])*)'|([^\s"']\S*))(?:\s+|$)`)

// redisEscape matches an escape in double quotes.
var redisEscape = regexp.MustCompile(`(?s)\\x[[:xdigit:]]{2}|\\.`)

// RedisWords splits a command as redis-cli does, except that a quote inside a word is an ordinary character, as in JSON.
func RedisWords(command string) ([]string, error) {
	var words []string
	for rest := strings.TrimSpace(command); rest != ""; {
		m := redisWord.FindStringSubmatch(rest)
		if m == nil {
			return nil, errors.New("a quote is not closed at the end of a word")
		}
		switch rest[0] {
		case '"':
			words = append(words, redisEscape.ReplaceAllStringFunc(m[1], unescape))
		case '\'':
			words = append(words, strings.ReplaceAll(m[2], `\'`, "'"))
		default:
			words = append(words, m[3])
		}
		rest = rest[len(m[0]):]
	}
	if len(words) == 0 {
		return nil, errors.New("it is empty")
	}
	return words, nil
}

func unescape(escape string) string {
	if text, err := strconv.Unquote(`"` + escape + `"`); err == nil && strings.Contains("xnrtba", escape[1:2]) {
		return text
	}
	return escape[1:]
}

// Settling returns how much of the time after the last write the servers may take to converge.
func Settling(available time.Duration) time.Duration { return available / 4 * 3 }
