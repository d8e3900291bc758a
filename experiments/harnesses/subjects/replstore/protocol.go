package replstore

import (
	"encoding/json"
	"net"
	"time"
)

// position identifies a log entry.
type position struct{ Index, Term int }

// entry is an element of the log. A new leader's first entry has no command.
type entry struct {
	position
	Command command `json:",omitzero"`
}

// command is a client's operation.
type command struct {
	Op     string // get, put, append or delete
	Key    string
	Value  string `json:",omitzero"`
	Client string `json:",omitzero"`
	Seq    int    `json:",omitzero"` // increases with each of the client's writes, and stays the same in a retry
}

// request is a message to a replica. Each kind uses only some of the fields.
type request struct {
	Kind     string    // client, vote, append or install
	Command  command   `json:",omitzero"`
	From     int       `json:",omitzero"`
	Term     int       `json:",omitzero"`
	Last     position  `json:",omitzero"` // the end of a candidate's log, or the entry before Entries
	Entries  []entry   `json:",omitzero"`
	Commit   int       `json:",omitzero"`
	Snapshot *snapshot `json:",omitzero"`
}

// response answers a request. A client that does not get OK tries another replica.
type response struct {
	OK    bool   `json:",omitzero"`
	Term  int    `json:",omitzero"`
	Match int    `json:",omitzero"` // an index up to which the follower's log matches the leader's
	Value string `json:",omitzero"`
	Found bool   `json:",omitzero"` // the key existed before the request
}

// link carries one request at a time to a replica, and connects when it needs to.
type link struct {
	address string
	conn    net.Conn // nil while there is no connection
	decoder *json.Decoder
}

// call sends a request and waits for the response.
func (l *link) call(req request, timeout time.Duration) (response, error) {
	if l.conn == nil {
		conn, err := net.DialTimeout("tcp", l.address, timeout)
		if err != nil {
			return response{}, err
		}
		l.conn = conn
		l.decoder = json.NewDecoder(conn)
	}
	var resp response
	err := l.conn.SetDeadline(time.Now().Add(timeout))
	if err == nil {
		err = json.NewEncoder(l.conn).Encode(req)
	}
	if err == nil {
		err = l.decoder.Decode(&resp)
	}
	if err != nil {
		// A late response would be mistaken for the response to the next request.
		l.close()
	}
	return resp, err
}

func (l *link) close() {
	if l.conn != nil {
		l.conn.Close()
		l.conn = nil
	}
}
