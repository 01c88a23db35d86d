// Package keyimport implements "gateway key import", which adopts the keys from a CSV file into the registry.
//
// [Read] validates each row on its own, [NewPlan] compares the rows with the registry, and [Plan.Apply] makes the
// necessary calls. As a result, a file with a bad row changes nothing, and an interrupted import can simply be rerun.
//
// A plan may be stale by the time it's applied. That is safe because the registry never reactivates a key.
//
// Messages refer to lines and columns but never quote a cell, since any cell of a malformed file could be a key.
package keyimport
