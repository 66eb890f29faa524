/* The kernel's layout. Its variables fill whole pages, so that boot.c can move them to shared memory. */
ENTRY(_start)
PHDRS {
  code PT_LOAD FLAGS(5);
  variables PT_LOAD FLAGS(6);
  stack PT_GNU_STACK FLAGS(6);
}
SECTIONS {
  . = 0x70000000;
  firstInstruction = .;
  .text : { *(.text*) } :code
  lastInstruction = .;
  .trapped : { *(.trapped) }
  .rodata : { *(.rodata*) *(.got*) }
  .calls : ALIGN(8) { firstCall = .; KEEP(*(.calls)) lastCall = .; }
  . = ALIGN(4096);
  firstVariable = .;
  .data : { *(.data*) } :variables
  .bss : { *(.bss*) *(COMMON) . = ALIGN(4096); }
  lastVariable = .;
  /DISCARD/ : { *(.note*) *(.eh_frame*) *(.comment) }
}
