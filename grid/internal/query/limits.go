package query

// The limits of queries.
const (
	BytesMax       = 8192 // length of a query
	TermsMax       = 256  // terms per query
	RegexpStepsMax = 1000 // size of a regular expression with its repetitions expanded

	// stepsMax limits all patterns of a query together, because parsing compiles them.
	stepsMax = 64 * RegexpStepsMax
)
