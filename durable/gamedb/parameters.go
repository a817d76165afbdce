package gamedb

import (
	"encoding/hex"
	"encoding/json"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/thronggrid/throng/grid/fault"
)

// encodeParameters converts a script's values to PostgreSQL's text format for the given types. The
// database parses and validates them.
func encodeParameters(types []uint32, values []any) ([][]byte, error) {
	if len(types) != len(values) {
		return nil, fault.New(fault.InvalidArgument,
			"expected %d arguments, got %d", len(types), len(values))
	}
	all := make([][]byte, len(values))
	for i, v := range values {
		if v != nil {
			all[i] = []byte(parameterText(types[i], v))
		}
	}
	return all, nil
}

// byteaText matches PostgreSQL's notation for bytes.
var byteaText = regexp.MustCompile(`^\\x([[:xdigit:]]{2})+$`)

func parameterText(oid uint32, v any) (text string) {
	switch v := v.(type) {
	case bool:
		text = strconv.FormatBool(v)
	case float64:
		if oid == pgtype.Int2OID || oid == pgtype.Int4OID || oid == pgtype.Int8OID {
			return strconv.FormatFloat(math.Trunc(v), 'f', 0, 64) // Nakama drops the fraction too
		}
		text = strconv.FormatFloat(v, 'f', -1, 64)
	case string:
		if text = v; byteaText.MatchString(v) {
			return v
		}
	case []byte:
		text = string(v)
	case json.RawMessage:
		text = objectText(oid, v)
	}
	if oid == pgtype.ByteaOID {
		return `\x` + hex.EncodeToString([]byte(text))
	}
	return text
}

// objectText converts a script's list, object or date, which is given as JSON.
func objectText(oid uint32, v json.RawMessage) string {
	var text string
	var data []byte
	switch {
	case oid == pgtype.JSONOID || oid == pgtype.JSONBOID:
	case json.Unmarshal(v, &text) == nil:
		return text
	case oid == pgtype.ByteaOID && json.Unmarshal(v, &data) == nil:
		return string(data)
	case v[0] == '[' && oid != pgtype.TextOID && oid != pgtype.VarcharOID:
		return arrayText(oid, v, 1)
	}
	return string(v)
}

// dimensionsMax is PostgreSQL's limit on the nesting of arrays.
const dimensionsMax = 6

var escapeElement = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

// arrayText converts a JSON array to a PostgreSQL array literal.
func arrayText(oid uint32, array json.RawMessage, dimension int) string {
	var elements []json.RawMessage
	_ = json.Unmarshal(array, &elements) // cannot fail: the script's VM produced this JSON
	texts := make([]string, len(elements))
	holdsJSON := oid == pgtype.JSONArrayOID || oid == pgtype.JSONBArrayOID
	for i, e := range elements {
		switch text := string(e); {
		case text == "null":
			texts[i] = "NULL"
		case e[0] == '[' && !holdsJSON && dimension < dimensionsMax:
			texts[i] = arrayText(oid, e, dimension+1)
		default:
			_ = json.Unmarshal(e, &text) // unquotes a string, and leaves other values as they are
			texts[i] = `"` + escapeElement.Replace(text) + `"`
		}
	}
	return "{" + strings.Join(texts, ",") + "}"
}
