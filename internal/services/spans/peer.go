package spans

import (
	"cmp"
	"net"
	"slices"
	"strings"
)

// defaultPorts lists the ports that tracers may leave out, by database system. The key "" is for HTTP.
var defaultPorts = map[string][]string{
	"":                     {"80", "443"},
	"cassandra":            {"9042"},
	"elasticsearch":        {"9200"},
	"mariadb":              {"3306"},
	"memcached":            {"11211"},
	"microsoft.sql_server": {"1433"},
	"mongodb":              {"27017"},
	"mysql":                {"3306"},
	"oracle.db":            {"1521"},
	"postgresql":           {"5432"},
	"redis":                {"6379"},
}

// renamedSystems maps values of db.system to those of db.system.name.
var renamedSystems = map[string]string{
	"postgres": "postgresql", "mssql": "microsoft.sql_server", "oracle": "oracle.db", "dynamodb": "aws.dynamodb",
	"cosmosdb": "azure.cosmosdb", "spanner": "gcp.spanner", "redshift": "aws.redshift", "db2": "ibm.db2",
}

func currentSystem(system string) string {
	system = strings.ToLower(system)
	return cmp.Or(renamedSystems[system], system)
}

// splitHost separates a port from a host. Host names are not case-sensitive.
func splitHost(host, port string) (_, _ string) {
	if h, p, err := net.SplitHostPort(host); err == nil {
		host = h
		port = p
	}
	return strings.TrimSuffix(strings.ToLower(host), "."), port
}

// isHostName reports whether a host says more than an IP address does.
func isHostName(host string) bool {
	return host != "" && host != "localhost" && net.ParseIP(host) == nil
}

// peer identifies the database, service or host that a client span calls.
func (a *attributes) peer() (identity, Flags) {
	if a.values[attrDatabase] != "" || a.ranks[attrQuery] > 0 {
		return a.database(), Database
	}
	if name := a.values[attrPeer]; name != "" {
		return a.namedPeer(), 0
	}
	inURL, _ := splitURL(a.values[attrURL])
	host, port := splitHost(cmp.Or(a.values[attrHost], inURL, a.values[attrNode]), a.values[attrPort])
	if port == "" {
		_, port = splitHost(inURL, "")
	}
	rpc := a.values[attrRPC]
	if service, _, qualified := strings.Cut(a.values[attrRPCMethod], "/"); qualified {
		rpc = cmp.Or(rpc, service)
	}
	switch {
	case isHostName(host):
		if slices.Contains(defaultPorts[""], port) {
			port = ""
		}
		return identity{class: hostClass, name: host, port: port}, 0
	case rpc != "": // shop.CartService usually runs as cartservice
		host = strings.ToLower(rpc[strings.LastIndexByte(rpc, '.')+1:])
	case host != "":
		if port = cmp.Or(port, a.values[attrNodePort]); port != "" {
			host = net.JoinHostPort(host, port)
		}
	}
	return identity{name: host}, 0
}

// namedPeer identifies a peer whose service name the span states.
func (a *attributes) namedPeer() identity {
	if namespace := a.values[attrPeerNamespace]; namespace != "" {
		return identity{class: serviceClass, name: a.values[attrPeer], namespace: namespace}
	}
	return identity{name: a.values[attrPeer]}
}

// database identifies a database by its system, its server and its namespace. The address of the node that served a
// request is not part of the identity, since a cluster has many nodes.
func (a *attributes) database() identity {
	written := cmp.Or(a.values[attrDatabase], "database")
	id := identity{class: databaseClass, name: written, system: currentSystem(written)}
	if peer := a.values[attrPeer]; peer != "" {
		if currentSystem(peer) != id.system { // some tracers fill in the system, which identifies nothing
			return a.namedPeer()
		}
		id.name = peer
	}
	inString, _ := splitURL(a.values[attrConnection])
	inString, _, _ = strings.Cut(inString, ";") // JDBC's properties
	inURL, _ := splitURL(a.values[attrURL])
	id.host, id.port = splitHost(cmp.Or(a.values[attrHost], inString, inURL), a.values[attrPort])
	if node, _ := splitHost(a.values[attrNode], ""); id.host == "" && isHostName(node) {
		id.host = node
	}
	if id.host == "" || slices.Contains(defaultPorts[id.system], id.port) {
		id.port = ""
	}
	if schema := a.values[attrSchema]; strings.Trim(schema, "0123456789") != "" { // Redis numbers its databases
		id.namespace = schema
	}
	switch {
	case a.values[attrPeer] != "":
	case id.namespace != "":
		id.name += "-" + id.namespace
	case isHostName(id.host) && id.host != written:
		id.name += "-" + strings.TrimPrefix(id.host, written+"-")
	}
	return id
}

// queue identifies the destination of a producer or consumer span. The broker's address is not part of the identity,
// since producers and consumers reach a cluster through different brokers.
func (a *attributes) queue() (identity, Flags) {
	if name := a.values[attrQueue]; name != "" && name != "<default>" { // RabbitMQ's default exchange
		return identity{class: queueClass, name: withoutIDs(name), system: a.values[attrBroker]}, 0
	}
	return identity{name: cmp.Or(a.values[attrBroker], a.values[attrPeer])}, Broker
}
