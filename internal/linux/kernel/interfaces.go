//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer"
)

const interfaceMTU = 1500

type networkInterface struct {
	index  int32
	name   string
	flags  uint32
	prefix netip.Prefix
}

func (h *Host) interfaces() []networkInterface {
	const up = unix.IFF_UP | unix.IFF_RUNNING
	list := []networkInterface{{1, "lo", up | unix.IFF_LOOPBACK, netip.MustParsePrefix("127.0.0.1/8")}}
	for i, addr := range append([]netip.Addr{h.config.Addr}, h.config.ExtraAddrs...) {
		if addr.Is4() {
			prefix := netip.PrefixFrom(addr, cmp.Or(h.config.PrefixBits, 8))
			list = append(list, networkInterface{int32(2 + i), fmt.Sprint("eth", i), up, prefix})
		}
	}
	return list
}

func (i networkInterface) hardwareAddress() []byte {
	return append([]byte{2, 0}, i.prefix.Addr().AsSlice()...)
}

// routeSocket is a netlink socket that lists interfaces and their addresses. All other lists are empty.
type routeSocket struct {
	socketBase
	port    uint32
	replies [][]byte
}

func netlinkAddress(port uint32) []byte {
	return tracer.Bytes(&unix.RawSockaddrNetlink{Family: unix.AF_NETLINK, Pid: port})
}

func netlinkAttribute(kind uint16, value []byte) []byte {
	header := unix.RtAttr{Len: uint16(unix.SizeofRtAttr + len(value)), Type: kind}
	return slices.Concat(tracer.Bytes(&header), value, make([]byte, -len(value)&3))
}

func (*routeSocket) bind([]byte) error             { return nil }
func (s *routeSocket) names() (local, peer []byte) { return netlinkAddress(s.port), netlinkAddress(0) }
func (s *routeSocket) poll() uint32                { return unix.POLLOUT | flagIf(len(s.replies) > 0, unix.POLLIN) }

func (s *routeSocket) read(_ int, peek bool) (message, error) {
	if len(s.replies) == 0 {
		return message{}, unix.EAGAIN
	}
	m := message{data: s.replies[0], address: netlinkAddress(0)}
	if !peek {
		s.replies = s.replies[1:]
	}
	return m, nil
}

func (s *routeSocket) write(m *message) (int, error) {
	ensure(len(m.data) > unix.SizeofNlMsghdr, unix.EINVAL)
	var request unix.NlMsghdr
	copy(tracer.Bytes(&request), m.data)
	ensure(request.Flags&unix.NLM_F_ROOT != 0, unix.EPERM)
	reply := func(kind uint16, parts ...[]byte) {
		body := slices.Concat(parts...)
		s.replies = append(s.replies, append(tracer.Bytes(&unix.NlMsghdr{
			Len: uint32(unix.SizeofNlMsghdr + len(body)), Type: kind, Flags: unix.NLM_F_MULTI, Seq: request.Seq, Pid: s.port,
		}), body...))
	}
	for _, i := range s.host.interfaces() {
		name, addr := []byte(i.name+"\x00"), i.prefix.Addr().AsSlice()
		if request.Type == unix.RTM_GETLINK {
			reply(unix.RTM_NEWLINK, tracer.Bytes(&unix.IfInfomsg{Type: unix.ARPHRD_ETHER, Index: i.index, Flags: i.flags}),
				netlinkAttribute(unix.IFLA_IFNAME, name), netlinkAttribute(unix.IFLA_ADDRESS, i.hardwareAddress()),
				netlinkAttribute(unix.IFLA_MTU, le.AppendUint32(nil, interfaceMTU)))
		} else if request.Type == unix.RTM_GETADDR && m.data[unix.SizeofNlMsghdr] != unix.AF_INET6 {
			header := unix.IfAddrmsg{Family: unix.AF_INET, Prefixlen: uint8(i.prefix.Bits()), Index: uint32(i.index)}
			reply(unix.RTM_NEWADDR, tracer.Bytes(&header), netlinkAttribute(unix.IFA_ADDRESS, addr),
				netlinkAttribute(unix.IFA_LOCAL, addr), netlinkAttribute(unix.IFA_LABEL, name))
		}
	}
	reply(unix.NLMSG_DONE, make([]byte, 4))
	s.notify(unix.POLLIN)
	return len(m.data), nil
}

type ifreq struct {
	name  [unix.IFNAMSIZ]byte
	value [24]byte
}

func (i networkInterface) answer(request int) (r ifreq) {
	copy(r.name[:], i.name)
	switch request {
	case unix.SIOCGIFADDR:
		copy(r.value[:], encodeAddress(unix.AF_INET, netip.AddrPortFrom(i.prefix.Addr(), 0)))
	case unix.SIOCGIFNETMASK:
		mask := netip.PrefixFrom(netip.AddrFrom4([4]byte{255, 255, 255, 255}), i.prefix.Bits()).Masked().Addr()
		copy(r.value[:], encodeAddress(unix.AF_INET, netip.AddrPortFrom(mask, 0)))
	case unix.SIOCGIFHWADDR:
		copy(r.value[:], append(le.AppendUint16(nil, unix.ARPHRD_ETHER), i.hardwareAddress()...))
	case unix.SIOCGIFFLAGS:
		le.PutUint32(r.value[:], i.flags)
	case unix.SIOCGIFINDEX, unix.SIOCGIFNAME:
		le.PutUint32(r.value[:], uint32(i.index))
	case unix.SIOCGIFMTU:
		le.PutUint32(r.value[:], interfaceMTU)
	default:
		panic(abort(unix.ENOTTY))
	}
	return r
}

// interfaceIoctl answers the older interface queries, which Java uses.
func (t *thread) interfaceIoctl(request int, addr uint64) int64 {
	ensure(request >= unix.SIOCGIFNAME && request <= unix.SIOCGIFINDEX, unix.ENOTTY)
	if request == unix.SIOCGIFCONF {
		var list []ifreq
		for _, i := range t.host.interfaces() {
			list = append(list, i.answer(unix.SIOCGIFADDR))
		}
		if buffer := load[uint64](t, addr+8); buffer != 0 {
			list = list[:min(len(list), int(load[uint32](t, addr))/int(unsafe.Sizeof(ifreq{})))]
			t.write(buffer, sliceBytes(list))
		}
		store(t, addr, int32(len(sliceBytes(list))))
		return 0
	}
	query := load[ifreq](t, addr)
	for _, i := range t.host.interfaces() {
		matches := unix.ByteSliceToString(query.name[:]) == i.name
		if request == unix.SIOCGIFNAME {
			matches = le.Uint32(query.value[:]) == uint32(i.index)
		}
		if matches {
			store(t, addr, i.answer(request))
			return 0
		}
	}
	return errno(unix.ENODEV)
}
