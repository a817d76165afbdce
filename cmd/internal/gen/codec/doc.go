// Command codec generates the encoders and decoders of the messages and table rows in grid and
// shard from their struct declarations.
//
//	go generate ./cmd/internal/gen/codec       # writes codec_gen.go in each of their packages
//	go run ./cmd/internal/gen/codec FILE...    # prints codec_gen.go for the files of one package
//
// It only parses the source, so it also works on a package that does not compile yet.
//
// A message is encoded as an array of its fields in declaration order. Clients, other nodes and the
// log depend on that order: add fields only at the end, and make them optional.
//
// # Directives
//
// A line in the struct's doc comment lists the functions to generate:
//
//	//codec:generate request read=readList
//
//	request      the methods Fields and Append, which implement grid.Request
//	command      append=appendT and decode=decodeT for a type T, unless they are given
//	reply        the same, for a reply
//	row          the functions that store T in a record table; see Rows
//	read=F       func F(in *pack.Cursor, n int) (*T, error), which decodes a request of n fields
//	append=F     func F(b []byte, r T) []byte, which encodes the array including its header
//	decode=F     func F(in *pack.Cursor) (T, error), which decodes it and skips unknown fields
//	required=N   decoders accept a message that ends after its first N elements
//	order=A,B    these fields come first on the wire; the others follow in declaration order
//	kind=K       the method Kind, which returns the grid.Kind K
//	bare         the message is its only field, such as a list, with no array around it
//
// A name that starts with a dot, as in decode=.decode, generates a method on *T instead. If T has a
// method validate() error, decoders call it once they have read T without an error.
//
// A command, a reply and a request with read=.F also get a Codec method. Package grid uses it to
// connect handlers that take and return structs; see grid.Prepared and grid.Handlers.
//
// # Fields
//
// These types need no tag: bool, int, int64, uint8 to uint64, string, []byte, grid.ID,
// grid.SessionID, grid.Names, slices, pointers and structs. Other types, such as int32, floats,
// maps and recursive structs, need a hand-written format. A nil pointer is encoded as nil, and a
// struct as a nested array. Decoders copy strings and bytes, and clamp unsigned types to their
// range.
//
// A codec tag holds options, separated by commas. It is an error if options conflict or do not
// apply to the field's type. The options are:
//
//	omitempty   omit the field if it and all later fields are empty
//	grouped     the field is present exactly when the optional field before it is
//	inline      encode a struct's fields without an array of their own
//	nil         encode the zero value as nil
//	default=X   encode X in place of the zero value
//	view        do not copy: the decoded value aliases the input
//	bytes       encode a string as msgpack bin
//	uint        encode an integer as unsigned; uint=MAX also clamps the decoded value
//	size        short for uint=math.MaxInt32
//	cap=N       preallocate a decoded slice for up to N elements; this does not limit its length
//	max=N       reject a slice of more than N elements; of=NOUN names them in the error
//	stream      the field is a stream key; the tag is:"stream" implies this option
//	page=MAX    the field is a page limit, followed by the field Cursor (see grid.ReadPage)
//	with=F      the format's functions also take and return field F (or F+G), in one element
//	-           do not encode the field
//
// On int and int64, uint without MAX decodes values of 1<<63 and above as negative numbers, so use
// size or uint=MAX for untrusted input. On uint8 to uint32, MAX must be a number that fits or a
// constant declared with the field's type.
//
// Any other option names a hand-written format. The format x encodes with the function appendX and
// decodes with decodeX or readX. These functions may be exported or not. They are looked up in the
// message's package and then in grid; write pkg.x to select another package.
//
// If a format has only an encoder or only a decoder, the missing half uses the default encoding, or
// the type's own append method. Writing x=ARG passes ARG to the decoder. A format for single values
// applies to each element of a slice. Common formats:
//
//	user        a user ID that must not be zero (grid.ReadUser)
//	user,nil    a user ID, or nil for the caller
//	users=MAX   a list of up to MAX user IDs (grid.ReadUsers)
//	cursor      a pagination cursor, or nil (grid.ReadCursor)
//
// # Slice lengths
//
// Only the size of the input limits a decoded slice: pack.Cursor rejects an array that claims more
// elements than there are bytes left. A slice can therefore grow to one element per input byte,
// even if decoding then fails. For a []string in a 64 KiB frame (the default frame_bytes_max) that
// is 1 MiB, and about five times as much is allocated while it grows. Give a slice in a client's
// request the option max=N, or a format that checks the length first, such as users=MAX.
//
// # Rows
//
// The tags key, column and doc place the fields of a struct, and of the structs that it embeds, in
// a record.Row. Other fields are not stored. A field can have both a column and a doc tag.
//
//	//codec:generate row
//	type item struct {
//		user  grid.ID `key:"user_id"`
//		count int64   `column:"count"`
//		note  string  `doc:"note,omitempty"`
//	}
//
//	var Items = item{}.table(record.Table{Name: "items"})
//
// This generates the following. A struct with only doc tags gets only the last two, and one without
// doc tags only the others. Both decoders return the zero value for a nil row.
//
//	r.table(t)           returns t with its Key and Columns set
//	r.key(), r.row()     return the key and the whole row
//	itemOf(row)          decodes only the key and the columns, which cannot fail
//	parseItem(row)       decodes the document too, and fails with INTERNAL if it is damaged
//	r.appendDocument(b)  appends Row.Doc
//
// Fields are stored in declaration order, except for those that order=A,B lists. Never rename a
// released key, column or entry. Add a column only at the end, and list it in Table.Versions.
//
// A key or column holds a grid.ID, a string, bytes, a bool or an integer. The option uint stores an
// int as unsigned, and an array takes one name per element, separated by spaces. The format x
// converts with xValue(field) record.Value and parseX(record.Value). Without parseX, the column is
// only written.
//
// The document is a msgpack map. Its values are encoded as in messages, with the options uint,
// bytes, view, nil and grouped, and with formats. The option omitempty omits an empty value, and a
// document without entries is omitted too. A single doc tag without a name holds the whole map.
// Decoders skip unknown entries, so an older release drops them when it rewrites the row.
package main
