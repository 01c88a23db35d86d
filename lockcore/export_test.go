package lockcore

// Verdicts exposes the list of verdicts to the external tests.
var Verdicts = verdicts
