package asserts

import "fmt"

func Example() {
	fmt.Println("illegal")
	// Output: ok
}
