// Package query implements Nakama's query syntax, which players use to find parties and other
// players. Queries are matched against documents, which are flat lists of names and values.
//
//	q, err := query.Parse("+label.map:cave label.mode:ranked^2")
//	if err != nil {
//		log.Fatal(err)
//	}
//	score, is := q.Match(query.Flatten("label", label))
//
// # Terms
//
// A query is a list of terms separated by spaces. A leading + makes a term required, and a leading
// - excludes it. Other terms are optional and raise the score, but one of them must match if no
// term is required. The empty query and * match every document.
//
//	map:cave  map:"a cave"      a whole string, or any element of an array
//	level:4  level:>=4          a number, or a comparison: > >= < <=
//	since:>"2026-01-31"         a comparison with a date or an RFC 3339 time
//	map:ca*  map:c?ve           wildcards: * for any characters, ? for one
//	map:/cave|hill/             a regular expression that matches the whole string
//	open:T  open:true           a boolean
//	cave                        a value in any field
//	map:cave^2                  a boost: adds 2 to the score instead of 1
//
// A \ escapes a space or any of + - = & | > < ! ( ) { } [ ] ^ " ~ * ? : \ /.
//
// There is no AND, OR or NOT, and brackets do not group: see CheckOperators.
//
// # Invariants
//
//	I1  Parsed queries and documents are immutable and safe for concurrent use.
//	I2  Match does not allocate, and Cost approximates its running time for any query.
//
// # Failure and limits
//
// A malformed query fails with INVALID_ARGUMENT and the position of the error. See limits.go for
// the limits.
package query
