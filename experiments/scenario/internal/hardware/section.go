package hardware

import (
	"slices"
	"strings"

	"lightcone/internal/input/document"
	"lightcone/protocols/kv"
)

// Processor is the section processor of a scenario. Omitted costs are zero.
type Processor struct {
	Receive    *document.Law        `yaml:"receive" jsonschema_description:"time that a server spends on each message that it receives, before the handler runs"`
	Send       *document.Law        `yaml:"send" jsonschema_description:"time that a server spends on each message that it sends; messages leave one after the other"`
	Timer      *document.Law        `yaml:"timer" jsonschema_description:"time that a server spends on each timer that fires"`
	Byte       *document.Law        `yaml:"byte" jsonschema_description:"further time for each byte of a received or sent message, such as 0.5ns; sampled once for each message"`
	Queue      int                  `yaml:"queue" jsonschema:"minimum=1" jsonschema_description:"number of messages that can wait at a server; further ones are lost; default: no limit"`
	Exceptions []ProcessorException `yaml:"exceptions" jsonschema:"maxItems=1000" jsonschema_description:"other costs for some nodes, message types or operations. An exception for an operation takes precedence, then one for a message type, and otherwise the later one"`
}

// ProcessorException replaces some of a Processor's settings, for some nodes, one type of message or one kind of
// operation.
type ProcessorException struct {
	Nodes     []document.NodeRef `yaml:"nodes" jsonschema:"minItems=1" jsonschema_description:"nodes to which the exception applies; a client has a processor only if it is named here; default: all that have a processor"`
	Message   string             `yaml:"message" jsonschema:"minLength=1,maxLength=100" jsonschema_description:"Go type of the messages to which the exception applies, without its package, such as AppendEntries. Only such an exception applies to messages that a node sends to itself; default: all types"`
	Operation string             `yaml:"operation" jsonschema:"enum=read,enum=write" jsonschema_description:"apply the exception only to the clients' requests of this kind: read is get, and write is any other operation"`
	Receive   *document.Law      `yaml:"receive" jsonschema_description:"replaces processor.receive"`
	Send      *document.Law      `yaml:"send" jsonschema_description:"replaces processor.send"`
	Timer     *document.Law      `yaml:"timer" jsonschema_description:"replaces processor.timer"`
	Byte      *document.Law      `yaml:"byte" jsonschema_description:"replaces processor.byte"`
	Queue     int                `yaml:"queue" jsonschema:"minimum=1" jsonschema_description:"replaces processor.queue"`
}

// Checker receives the problems of a section.
type Checker struct {
	Section *document.Value                           // as it was written
	Bad     func(path, got, want string)              // an empty got stands for the value at the path
	InRange func(ids []document.NodeRef, path string) // reports nodes that do not exist
}

// Check reports what the schema cannot. hasSystem says that services or programs replace the protocol. A nil
// Processor has no problems.
func (p *Processor) Check(c Checker, hasSystem bool) {
	if p == nil {
		return
	}
	if hasSystem {
		c.Bad("$.processor", "a processor without a protocol", "this key only with a protocol; a service has its own time and workers, and programs take no time")
		return
	}
	for i := range p.Exceptions {
		p.Exceptions[i].check(c, c.Section.Get("exceptions").Items[i], document.Element("$.processor.exceptions", i))
	}
}

// check looks at the keys as they were written, so that an invalid value is not also reported as a missing one.
func (x *ProcessorException) check(c Checker, written *document.Value, path string) {
	if written.Shape != document.Mapping {
		return
	}
	has := func(keys ...string) bool {
		return slices.ContainsFunc(keys, func(key string) bool { return written.Get(key) != nil })
	}
	c.InRange(x.Nodes, document.Member(path, "nodes"))
	if !has("nodes", "message", "operation") {
		c.Bad(path, "an exception for everything", "nodes, message or operation, to say where it applies")
	}
	if !has("receive", "send", "timer", "byte", "queue") {
		c.Bad(path, "an exception that changes nothing", "receive, send, timer, byte or queue")
	}
	if x.Message == "" && x.Operation == "" {
		return
	}
	selector := "message"
	if x.Operation != "" {
		selector = "operation"
	}
	if x.Operation != "" && x.Message != "" && x.Message != typeName(kv.Request{}) {
		c.Bad(document.Member(path, "message"), "", "no message together with operation, which selects the clients' requests")
	}
	if strings.ContainsAny(x.Message, ".*[], ") {
		c.Bad(document.Member(path, "message"), "", "the name of one Go type without its package, such as AppendEntries")
	}
	for _, key := range []string{"timer", "queue"} {
		if has(key) {
			c.Bad(document.Member(path, key), key+" together with "+selector, "this key in an exception without "+selector)
		}
	}
}
