package programs

import "lightcone/internal/input/document"

// requests holds the keys of the built-in client.
type requests struct {
	Servers    string             `yaml:"servers" jsonschema_description:"the program whose nodes get the requests; default: the only server"`
	HTTP       int                `yaml:"http" jsonschema:"minimum=1,maximum=65535" jsonschema_description:"the port on which they serve HTTP"`
	HTTPS      int                `yaml:"https" jsonschema:"minimum=1,maximum=65535" jsonschema_description:"the port on which they serve HTTP over TLS, with any certificate"`
	Redis      int                `yaml:"redis" jsonschema:"minimum=1,maximum=65535" jsonschema_description:"the port on which they serve the Redis protocol"`
	RedisTLS   int                `yaml:"rediss" jsonschema:"minimum=1,maximum=65535" jsonschema_description:"the port on which they serve the Redis protocol over TLS, with any certificate"`
	Put        string             `yaml:"put" jsonschema_description:"the request that writes {value} to {key}, as METHOD PATH BODY or as a Redis command, with quotes as in redis-cli; {key64} and {value64} are in base64; default for Redis: SET {key} {value}"`
	Get        string             `yaml:"get" jsonschema_description:"the request that reads {key}; default for Redis: GET {key}"`
	Setup      []string           `yaml:"setup" jsonschema_description:"requests that each client makes first; with Redis, on each connection"`
	Headers    map[string]text    `yaml:"headers" jsonschema_description:"headers of every HTTP request"`
	Value      extraction         `yaml:"value" jsonschema_description:"where the value is in the response to a get; default: the whole body"`
	Missing    string             `yaml:"missing" jsonschema_description:"regular expression for the status and body of a response that means that the key has no value; default: 404, a nil reply, or no value"`
	Error      string             `yaml:"error" jsonschema_description:"regular expression for a response that is an error despite its status; default: a JSON object that sets error or errors, or whose success (after a put, also ok) is false"`
	Rejected   string             `yaml:"rejected" jsonschema_description:"regular expression for a response that guarantees that the request has no effect"`
	LeaderOnly bool               `yaml:"leader-only" jsonschema_description:"some servers refuse reads without a redirect, so the first and the final reads need only one server"`
	Keys       int                `yaml:"keys" jsonschema:"minimum=1,maximum=1000" jsonschema_description:"number of keys; default: 10"`
	Think      *document.Duration `yaml:"think" jsonschema_description:"mean time between a client's requests; default: 100ms"`
}

type extraction struct {
	JSON    string `yaml:"json" jsonschema_description:"a path in a JSON body, such as kvs.0.value; {key} is replaced"`
	Pattern string `yaml:"pattern" jsonschema_description:"a regular expression whose first group is the value"`
	Base64  bool   `yaml:"base64" jsonschema_description:"decode the value"`
}
