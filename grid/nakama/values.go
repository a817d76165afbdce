package nakama

import (
	"time"

	"github.com/thronggrid/throng/grid"
)

// JSON is a string field that holds a JSON object. Clients receive it as a string, and script
// functions return it decoded.
type JSON string

// Object is a request field that holds any JSON object. In protobuf, it is a Struct.
type Object = map[string]any

// metadataOf returns metadata as a JSON object. The binary protocol accepts any text as metadata,
// so other text is wrapped as {"text": ...}.
func metadataOf(metadata string) JSON {
	switch {
	case metadata == "":
		return "{}"
	case grid.IsObject([]byte(metadata)):
		return JSON(metadata)
	}
	return `{"text": ` + JSON(quoteJSON(metadata)) + "}"
}

func appendComma(b []byte, i int) []byte {
	if i == 0 {
		return b
	}
	return append(b, ", "...)
}

// fromSeconds converts Unix seconds to a time. It returns the zero time for 0.
func fromSeconds(seconds int64) time.Time {
	if seconds == 0 {
		return time.Time{}
	}
	return time.Unix(seconds, 0).UTC()
}

// fromMicros converts Unix microseconds to a time, rounded down to whole seconds.
func fromMicros(micros int64) time.Time { return fromSeconds(micros / 1e6) }

// exactTime converts Unix microseconds to a time without rounding.
func exactTime(micros int64) time.Time { return time.UnixMicro(micros).UTC() }

// convertAll applies a conversion to each element of a slice.
func convertAll[T, U any](all []T, convert func(*T) U) []U {
	out := make([]U, len(all))
	for i := range all {
		out[i] = convert(&all[i])
	}
	return out
}

// normalizeWithinLimit formats leaderboard metadata as Nakama's database would. That format adds
// spaces, so the metadata is left unchanged if the result could exceed a size limit.
func normalizeWithinLimit[T ~string](object T) T {
	const limit = 14 << 10 // larger metadata is stored as it was sent
	if len(object) <= limit {
		if normalized := normalize(object); len(normalized) <= limit {
			return normalized
		}
	}
	return object
}
