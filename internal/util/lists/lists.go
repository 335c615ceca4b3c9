// Package lists treats short slices as sets that keep their order.
package lists

import "slices"

// AppendNew appends each item that the list does not contain yet.
func AppendNew[S ~[]T, T comparable](list S, items ...T) S {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}

// Intern returns the position of an item in a list, to which it appends a new one. positions may point to a nil map.
func Intern[T comparable](list *[]T, positions *map[T]int32, item T) int32 {
	if *positions == nil {
		*positions = map[T]int32{}
	}
	position, ok := (*positions)[item]
	if !ok {
		position = int32(len(*list))
		*list, (*positions)[item] = append(*list, item), position
	}
	return position
}
