;; Adler-32 (RFC 1950) and CRC-32, 16 bytes at a time. `npm run generate` compiles this file to
;; generated.ts.
(module
  ;; The memory never grows: growing detaches its buffer, and after the first detached buffer V8
  ;; adds a check to every access to any typed array.
  (memory (export "memory") 1 1)

  ;; Returns the Adler-32 of [at, end). The seed is the checksum of the bytes before.
  (func $sum (export "sum") (param $at i32) (param $end i32) (param $seed i32) (result i32)
    (local $low i32) (local $high i32) (local $runBytes i32) (local $runEnd i32)
    (local $block v128)
    (local $sums v128)         ;; of all bytes of the run
    (local $earlierSums v128)  ;; of $sums before each block
    (local $weightedSums v128) ;; of each byte times its distance from the end of its block
    (local.set $low (i32.and (local.get $seed) (i32.const 0xffff)))
    (local.set $high (i32.shr_u (local.get $seed) (i32.const 16)))

    (block $blocksDone
      (loop $runs
        ;; With runs of 4096 bytes and 15 single ones, $high stays below 2^32.
        (local.set $runBytes (i32.and (i32.sub (local.get $end) (local.get $at)) (i32.const -16)))
        (br_if $blocksDone (i32.eqz (local.get $runBytes)))
        (if (i32.gt_u (local.get $runBytes) (i32.const 4096))
          (then (local.set $runBytes (i32.const 4096))))
        (local.set $runEnd (i32.add (local.get $at) (local.get $runBytes)))
        (local.set $sums (v128.const i64x2 0 0))
        (local.set $earlierSums (v128.const i64x2 0 0))
        (local.set $weightedSums (v128.const i64x2 0 0))
        (loop $blocks
          (local.set $block (v128.load align=1 (local.get $at)))
          (local.set $earlierSums (i32x4.add (local.get $earlierSums) (local.get $sums)))
          (local.set $sums (i32x4.add (local.get $sums)
            (i32x4.extadd_pairwise_i16x8_s (i16x8.extadd_pairwise_i8x16_u (local.get $block)))))
          (local.set $weightedSums (i32x4.add (local.get $weightedSums) (i32x4.add
            (i32x4.dot_i16x8_s (i16x8.extend_low_i8x16_u (local.get $block))
              (v128.const i16x8 16 15 14 13 12 11 10 9))
            (i32x4.dot_i16x8_s (i16x8.extend_high_i8x16_u (local.get $block))
              (v128.const i16x8 8 7 6 5 4 3 2 1)))))
          (local.set $at (i32.add (local.get $at) (i32.const 16)))
          (br_if $blocks (i32.lt_u (local.get $at) (local.get $runEnd))))
        (local.set $high (i32.add
          (i32.add (local.get $high) (i32.mul (local.get $low) (local.get $runBytes)))
          (call $addLanes (i32x4.add
            (i32x4.shl (local.get $earlierSums) (i32.const 4)) (local.get $weightedSums)))))
        (local.set $low (i32.add (local.get $low) (call $addLanes (local.get $sums))))
        (br_if $blocksDone (i32.lt_u (local.get $runBytes) (i32.const 4096)))
        (local.set $low (i32.rem_u (local.get $low) (i32.const 65521)))
        (local.set $high (i32.rem_u (local.get $high) (i32.const 65521)))
        (br $runs)))

    (block $bytesDone
      (loop $bytes
        (br_if $bytesDone (i32.ge_u (local.get $at) (local.get $end)))
        (local.set $low (i32.add (local.get $low) (i32.load8_u (local.get $at))))
        (local.set $high (i32.add (local.get $high) (local.get $low)))
        (local.set $at (i32.add (local.get $at) (i32.const 1)))
        (br $bytes)))

    (i32.or
      (i32.shl (i32.rem_u (local.get $high) (i32.const 65521)) (i32.const 16))
      (i32.rem_u (local.get $low) (i32.const 65521))))

  ;; Fills in the checksums of the complete log records in [0, end), and returns the end of the last
  ;; one. A record has a checksum (8 bytes), a length (4), its body, and an end mark (1).
  (func (export "sumRecords") (param $end i32) (result i32)
    (local $at i32) (local $body i32) (local $bodyEnd i32)
    (block $done
      (loop $records
        (local.set $body (i32.add (local.get $at) (i32.const 12)))
        (br_if $done (i32.ge_u (local.get $body) (local.get $end)))
        (local.set $bodyEnd (i32.add (local.get $body)
          (call $swapBytes (i32.load offset=8 align=1 (local.get $at)))))
        (br_if $done (i32.ge_u (local.get $bodyEnd) (local.get $end)))
        (i32.store offset=4 align=1 (local.get $at)
          (call $swapBytes (call $sum (local.get $body) (local.get $bodyEnd) (i32.const 1))))
        (local.set $at (i32.add (local.get $bodyEnd) (i32.const 1)))
        (br $records)))
    (local.get $at))

  ;; Returns the offset of the first log record in [0, end) that is incomplete or has a wrong low
  ;; half of its checksum. The bytes are not trusted.
  (func (export "verifyRecords") (param $end i32) (result i32)
    (local $at i32) (local $body i32) (local $length i32)
    (block $done
      (loop $records
        (local.set $body (i32.add (local.get $at) (i32.const 12)))
        (br_if $done (i32.ge_u (local.get $body) (local.get $end)))
        (local.set $length (call $swapBytes (i32.load offset=8 align=1 (local.get $at))))
        (br_if $done (i32.ge_u (local.get $length) (i32.sub (local.get $end) (local.get $body))))
        (br_if $done (i32.ne
          (call $swapBytes (i32.load offset=4 align=1 (local.get $at)))
          (call $sum (local.get $body) (i32.add (local.get $body) (local.get $length))
            (i32.const 1))))
        (local.set $at (i32.add (local.get $body) (i32.add (local.get $length) (i32.const 1))))
        (br $records)))
    (local.get $at))

  ;; Replaces the input [304, end), at least 640 bytes, by 300 to 315 bytes at offset 0 that take the
  ;; CRC-32 register 0 where the input takes $register. Returns their number.
  ;;
  ;; The polynomial of CRC-32 divides x^300 + x^155 + x^117 + x^89 + 1, and so its eighth power
  ;; (Russell, "Chorba", 2024). So a byte can be replaced by zero if it is added to those that come
  ;; 145, 183, 211 and 300 bytes later. WebAssembly has no carry-less multiplication.
  (func (export "foldCrc") (param $end i32) (param $register i32) (result i32)
    (local $at i32) (local $rest i32) (local $from i32) (local $block v128)
    (memory.fill (i32.const 0) (i32.const 0) (i32.const 304))
    (i32.store (i32.const 304) (i32.xor (i32.load (i32.const 304)) (local.get $register)))
    (local.set $rest (i32.and (i32.sub (local.get $end) (i32.const 300)) (i32.const -16)))
    (local.set $at (i32.const 304))
    (loop $blocks
      (local.set $from (i32.sub (local.get $at) (i32.const 300)))
      (local.set $block (v128.xor
        (v128.xor (v128.load (local.get $at)) (v128.load align=1 (local.get $from)))
        (v128.xor (v128.load offset=89 align=1 (local.get $from))
          (v128.xor (v128.load offset=117 align=1 (local.get $from))
            (v128.load offset=155 align=1 (local.get $from))))))
      (if (i32.lt_u (local.get $at) (local.get $rest))
        (then (v128.store (local.get $at) (local.get $block)))
        (else
          ;; These bytes stay, so they are added to no others.
          (v128.store (i32.sub (local.get $at) (local.get $rest)) (local.get $block))
          (v128.store (local.get $at) (v128.const i64x2 0 0))))
      (local.set $at (i32.add (local.get $at) (i32.const 16)))
      (br_if $blocks (i32.lt_u (local.get $at) (local.get $end))))
    (i32.sub (local.get $end) (local.get $rest)))

  (func $addLanes (param $lanes v128) (result i32)
    (i32.add
      (i32.add (i32x4.extract_lane 0 (local.get $lanes)) (i32x4.extract_lane 1 (local.get $lanes)))
      (i32.add (i32x4.extract_lane 2 (local.get $lanes)) (i32x4.extract_lane 3 (local.get $lanes)))))

  ;; Converts between little-endian and big-endian.
  (func $swapBytes (param $value i32) (result i32)
    (i32.or
      (i32.and (i32.rotl (local.get $value) (i32.const 8)) (i32.const 0x00ff00ff))
      (i32.and (i32.rotr (local.get $value) (i32.const 8)) (i32.const 0xff00ff00)))))
