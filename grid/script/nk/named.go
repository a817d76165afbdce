package nk

import (
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/share"
)

// sendMessage implements dispatcher.send_message(name, value, presences).
func sendMessage(c Call) {
	c.sendValue(c.CheckKind(1, KindString).Text(), c.Arg(2), c.messageRecipients(3))
}

func (c Call) sendValue(name string, v Value, to []grid.SessionID) {
	c.sendNamed(c.encodeValue(name, v), to)
}

// encodeValue returns the data of a named message.
func (c Call) encodeValue(name string, v Value) []byte {
	data, err := named.EncodeJSON(name, c.encodeText(name, v))
	c.check("", err)
	c.check("", c.Limits().CheckData(len(data)))
	return data
}

// encodeText returns a value as JSON. The name is for errors.
func (c Call) encodeText(name string, v Value) []byte {
	text, err := share.JSON(name, c.Spend, func(w *share.Writer) { c.match.Write(w, v) })
	c.check("", err)
	return text
}

// rejectMessage implements dispatcher.reject_message(presence, name, text).
func rejectMessage(c Call) {
	sender := fields{c.table(1).Table, c, 1}.matchSession()
	c.sendNamed(named.Rejection(c.OptString(2, ""), c.OptString(3, "")), []grid.SessionID{sender})
}

func (c Call) sendNamed(data []byte, to []grid.SessionID) {
	c.Spend(broadcastSteps + len(data)/4 + len(to))
	c.match.Broadcast(match.DataEvent{OpCode: named.OpCode, Data: data, Reliable: true}, to)
}

// readMessage implements dispatcher.read_message(message), which returns its name and its value.
func readMessage(c Call) {
	input := c.table(1).Table
	if op := c.opCodeOf(input); op != named.OpCode {
		c.RaiseError("%v", named.ErrOpCode(op))
	}
	m, err := c.parseInput(named.OpCode, input)
	if err != nil {
		c.RaiseError("%v", err)
	}
	c.Return(Record{{Name: "name", Value: m.Name}, {Name: "data", Value: JSON(m.JSON())}})
}

func (c Call) opCodeOf(input Table) int64 {
	return int64(input.Field(c.spell("op_code", "opCode")).Number)
}

// parseInput reads a player's named message or call.
func (c Call) parseInput(op int64, input Table) (m named.Message, _ error) {
	data, isBuffer := input.Field("data").Bytes()
	if !isBuffer {
		data = []byte(input.Field("data").Text())
	}
	sender := senderOf(c, input)
	if err := c.countValues(sender, len(data)/16); err != nil { // parsing takes time too
		return m, err
	}
	c.Spend(1 + len(data)/16)
	m, err := named.ParseInput(op, data)
	if err != nil {
		return m, err
	}
	return m, c.countValues(sender, m.Values())
}

func (c Call) spell(lua, javaScript string) string {
	if c.JavaScript {
		return javaScript
	}
	return lua
}

func senderOf(c Call, input Table) string {
	sender := input.Field("sender")
	if sender.Kind != KindTable {
		return ""
	}
	return sender.Table.Field(c.spell("session_id", "sessionId")).Text()
}

// countValues returns an error once a session has sent too many values for this callback.
func (c Call) countValues(session string, more int) error {
	if c.match.values == nil {
		c.match.values = make(map[string]int)
	}
	c.match.values[session] += more
	if c.match.values[session] > named.ValuesPerTickMax {
		return fmt.Errorf("a player may send %d values in one tick, counting 16 bytes as one more",
			named.ValuesPerTickMax)
	}
	return nil
}
