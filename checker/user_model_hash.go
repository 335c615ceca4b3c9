package checker

import "reflect"

// deepHash returns a hash that agrees with [reflect.DeepEqual], and does not depend on addresses or map order.
func deepHash(state any) uint64 {
	const values = 1024
	return hashValue(reflect.ValueOf(state), values)
}

// hashValue visits at most limit values, so it ends on cyclic data. Of a long list it reads the end, where the orders
// of recent operations usually differ.
func hashValue(v reflect.Value, limit int) (hash uint64) {
	if limit <= 0 {
		return 0
	}
	limit--
	switch kind := v.Kind(); {
	case v.CanInt():
		return uint64(v.Int())
	case v.CanUint():
		return v.Uint()
	case kind == reflect.Bool && v.Bool():
		return 1
	case kind == reflect.String:
		const longest = 256
		for _, b := range []byte(v.String()[max(0, v.Len()-longest):]) {
			hash = splitmix(hash + uint64(b))
		}
	case kind == reflect.Pointer, kind == reflect.Interface:
		return hashValue(v.Elem(), limit)
	case kind == reflect.Struct:
		for i := range v.NumField() {
			hash = splitmix(hash + hashValue(v.Field(i), limit/v.NumField()))
		}
	case kind == reflect.Slice, kind == reflect.Array:
		const longest = 32
		n := min(v.Len(), longest)
		for i := v.Len() - n; i < v.Len(); i++ {
			hash = splitmix(hash + hashValue(v.Index(i), limit/n))
		}
	case kind == reflect.Map && 2*v.Len() <= limit:
		// determinism: the sum does not depend on the order
		for entry := v.MapRange(); entry.Next(); {
			share := limit / (2 * v.Len())
			hash += splitmix(splitmix(hashValue(entry.Key(), share)) + hashValue(entry.Value(), share))
		}
	}
	return hash
}

// splitmix returns the output of the generator splitmix64 at a position.
func splitmix(x uint64) uint64 {
	x = (x + 1) * 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
