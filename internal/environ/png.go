package environ

// NoPNG is a variable for the tests of nines. If it is not empty, a report has its charts only as SVG files.
// Drawing the PNG files takes half of the time of writing a report, and few tests read them.
const NoPNG = "NINES_TEST_NO_PNG"
